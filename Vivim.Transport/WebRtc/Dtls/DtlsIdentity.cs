using System.Security.Cryptography;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.Tls;
using Org.BouncyCastle.Tls.Crypto;
using Org.BouncyCastle.Tls.Crypto.Impl.BC;
using CertificateRequest = System.Security.Cryptography.X509Certificates.CertificateRequest;

namespace Vivim.Transport.WebRtc.Dtls;

/// <summary>
/// A key and a self-signed certificate for one association. The other end trusts only its fingerprint.
/// </summary>
internal sealed class DtlsIdentity
{
    private readonly AsymmetricKeyParameter key;
    private readonly byte[] certificate;

    public DtlsIdentity()
    {
        using var ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        using var signed = new CertificateRequest("CN=WebRTC", ecdsa, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), now.AddDays(30));
        certificate = signed.RawData;
        key = PrivateKeyFactory.CreateKey(ecdsa.ExportPkcs8PrivateKey());
    }

    public BcTlsCrypto Crypto { get; } = new();

    /// <summary>SHA-256 of the certificate.</summary>
    public byte[] Fingerprint => SHA256.HashData(certificate);

    public TlsCredentialedSigner CreateSigner(TlsContext context) => new BcDefaultTlsCredentialedSigner(
        new TlsCryptoParameters(context),
        Crypto,
        key,
        new Certificate([Crypto.CreateCertificate(certificate)]),
        SignatureAndHashAlgorithm.GetInstance(Org.BouncyCastle.Tls.HashAlgorithm.sha256, SignatureAlgorithm.ecdsa));
}
