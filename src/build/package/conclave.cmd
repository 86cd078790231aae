@echo off
rem The command of the archive for Windows. It starts the Node beside it.
rem These variables are meant for another Node. The commands that Conclave runs get them back.
setlocal EnableDelayedExpansion
for %%n in (NODE_OPTIONS NODE_DEBUG NODE_DEBUG_NATIVE NODE_V8_COVERAGE NODE_ICU_DATA NODE_CHANNEL_FD NODE_UNIQUE_ID) do (
  if defined %%n set "CONCLAVE_KEPT_%%n=!%%n!"
  set "%%n="
)
set CONCLAVE_KEPT=1
if defined CONCLAVE_NODE_OPTIONS set "NODE_OPTIONS=!CONCLAVE_NODE_OPTIONS!"
rem An argument may have an exclamation mark.
setlocal DisableDelayedExpansion
"%~dp0node.exe" "%~dp0..\dist\src\cli\main.js" %*
