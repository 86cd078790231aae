@echo off
rem The command of the archive for Windows. It starts the Node beside it.
rem These variables are meant for another Node. The commands that Conclave runs get them back.
rem A loop would be shorter, but Wine's cmd.exe loses the values in one.
setlocal EnableDelayedExpansion
if defined NODE_OPTIONS set "CONCLAVE_KEPT_NODE_OPTIONS=!NODE_OPTIONS!"
set NODE_OPTIONS=
if defined NODE_DEBUG set "CONCLAVE_KEPT_NODE_DEBUG=!NODE_DEBUG!"
set NODE_DEBUG=
if defined NODE_DEBUG_NATIVE set "CONCLAVE_KEPT_NODE_DEBUG_NATIVE=!NODE_DEBUG_NATIVE!"
set NODE_DEBUG_NATIVE=
if defined NODE_V8_COVERAGE set "CONCLAVE_KEPT_NODE_V8_COVERAGE=!NODE_V8_COVERAGE!"
set NODE_V8_COVERAGE=
if defined NODE_ICU_DATA set "CONCLAVE_KEPT_NODE_ICU_DATA=!NODE_ICU_DATA!"
set NODE_ICU_DATA=
if defined NODE_CHANNEL_FD set "CONCLAVE_KEPT_NODE_CHANNEL_FD=!NODE_CHANNEL_FD!"
set NODE_CHANNEL_FD=
if defined NODE_UNIQUE_ID set "CONCLAVE_KEPT_NODE_UNIQUE_ID=!NODE_UNIQUE_ID!"
set NODE_UNIQUE_ID=
set CONCLAVE_KEPT=1
if defined CONCLAVE_NODE_OPTIONS set "NODE_OPTIONS=!CONCLAVE_NODE_OPTIONS!"
rem An argument may have an exclamation mark.
setlocal DisableDelayedExpansion
"%~dp0node.exe" "%~dp0..\dist\src\cli\main.js" %*
