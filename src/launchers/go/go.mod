module conclave.test/conclavetest

go 1.27
