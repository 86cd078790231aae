#!/bin/sh
# Writes the stores of this folder anew, with openssl and Java's keytool. They protect nothing.
# root signs issuing, which signs broker (EC), alice (RSA) and bob. other signs itself.
set -eu
out=$(cd "$(dirname "$0")" && pwd)
cd "$(mktemp -d)"
certify() {
  openssl req -x509 -newkey "$4" -nodes -days 36500 -subj "/CN=$1" -keyout "$1.key" -out "$1.pem" \
    -addext "basicConstraints=CA:$3" -addext subjectAltName=IP:127.0.0.1 ${2:+-CA "$2.pem" -CAkey "$2.key"} 2>/dev/null
}
openssl ecparam -name prime256v1 -out curve
certify root '' true ec:curve
certify issuing root true ec:curve
for name in broker bob; do certify $name issuing false ec:curve; done
certify alice issuing false rsa:2048
certify other '' false ec:curve
for name in broker alice bob other; do cat $name.key $name.pem >"$out/$name.pem"; done
cp root.pem issuing.pem "$out"

export12() { openssl pkcs12 -export -in "$1.pem" -inkey "$1.key" -name own -certfile issuing.pem -out "$2" -passout "pass:$3" ${4:-}; }
export12 broker broker.p12 store-secret
export12 alice "$out/legacy.p12" sécret -legacy
export12 alice "$out/openssl.p12" sécret
keytool -importkeystore -srckeystore broker.p12 -srcstorepass store-secret -alias own -destkeystore broker.jks \
  -deststoretype JKS -deststorepass store-secret -destkeypass key-secret 2>/dev/null
for type in jks p12; do
  for name in issuing other; do
    keytool -importcert -noprompt -alias $name -file $name.pem -keystore trust.$type -storepass store-secret \
      -storetype "$(echo $type | sed s/p12/PKCS12/)" 2>/dev/null
  done
done
# keytool cannot give the key of a PKCS12 store a password of its own, but Java can.
cat >Copy.java <<'JAVA'
import java.io.*;
import java.security.KeyStore;

class Copy {
  public static void main(String[] paths) throws Exception {
    KeyStore store = KeyStore.getInstance(new File("broker.p12"), "store-secret".toCharArray());
    store.setKeyEntry("own", store.getKey("own", "store-secret".toCharArray()), "key-secret".toCharArray(), store.getCertificateChain("own"));
    store.store(new FileOutputStream(paths[0]), "store-secret".toCharArray());
  }
}
JAVA
java Copy.java "$out/broker.p12"
cp broker.jks trust.jks trust.p12 "$out"
