module launchers

go 1.27

require conclave.test/conclavetest v0.0.0

replace conclave.test/conclavetest => ../../../src/launchers/go
