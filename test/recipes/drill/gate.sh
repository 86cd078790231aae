# The gate for CI. With buggy_ledger.py in place of ledger.py, it exits with 1.
conclave drill --all --service 'python3 ledger.py' --known drill.txt --topic payments -- pytest
