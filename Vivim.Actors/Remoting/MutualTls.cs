using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor.Setup;

namespace Vivim.Actors.Remoting;

/// <summary>
/// Mutual TLS between the nodes of a cluster.
/// Each node presents a certificate signed by the operator's authority, and trusts no other authority.
/// The connecting node also checks that the certificate names the host it wanted to reach.
/// </summary>
public sealed class MutualTls : Setup
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1", ClientUse = "1.3.6.1.5.5.7.3.2";

    /// <summary>
    /// The most that a node may send during the handshake: enough for three chained certificates with 4,096-bit RSA keys.
    /// Longer chains are costly to verify.
    /// </summary>
    private const int MaxHandshakeBytes = 12 * 1024;

    private readonly X509Certificate2 authority;
    private readonly SslServerAuthenticationOptions server;
    private readonly SslStreamCertificateContext certificate;

    /// <param name="certificate">The node's certificate, with its private key.</param>
    /// <param name="authority">The authority that signed every node's certificate.</param>
    public MutualTls(X509Certificate2 certificate, X509Certificate2 authority)
    {
        this.authority = authority;
        this.certificate = SslStreamCertificateContext.Create(certificate, [authority], offline: true);
        server = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = this.certificate,
            ClientCertificateRequired = true,
            CertificateChainPolicy = Policy(authority, ClientUse),
            AllowTlsResume = false,
        };
    }

    /// <summary>When the node's certificate or its authority expires. From then on, other nodes refuse new connections.</summary>
    public DateTimeOffset Expiry => new(new[] { certificate.TargetCertificate.NotAfter, authority.NotAfter }.Min());

    /// <summary>Whether the certificate is signed by the authority and valid now.</summary>
    public static bool IsOf(X509Certificate2 authority, X509Certificate2 certificate)
    {
        using var chain = new X509Chain { ChainPolicy = Policy(authority) };
        return chain.Build(certificate);
    }

    /// <summary>Secures an incoming connection.</summary>
    /// <exception cref="System.Security.Authentication.AuthenticationException">
    /// The other side did not present a currently valid certificate from the authority.
    /// </exception>
    public async Task<Stream> Accept(Stream stream, CancellationToken cancellation)
    {
        var handshake = new HandshakeStream(stream, MaxHandshakeBytes);
        var secured = new SslStream(handshake);
        await secured.AuthenticateAsServerAsync(server, cancellation);
        handshake.EndLimit();
        return secured;
    }

    /// <summary>Secures a connection to another node.</summary>
    /// <param name="host">The other node's host name or address.</param>
    /// <exception cref="System.Security.Authentication.AuthenticationException">
    /// The other side did not present a currently valid certificate from the authority for that host.
    /// </exception>
    public async Task<Stream> Connect(Stream stream, string host, CancellationToken cancellation)
    {
        var secured = new SslStream(stream);
        var client = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            ClientCertificateContext = certificate,
            CertificateChainPolicy = Policy(authority, ServerUse),
            AllowTlsResume = false,
        };
        await secured.AuthenticateAsClientAsync(client, cancellation);
        return secured;
    }

    /// <summary>Trusts only the authority. The policy never downloads a certificate or looks one up.</summary>
    private static X509ChainPolicy Policy(X509Certificate2 authority, params IReadOnlyList<string> uses)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.Add(authority);
        foreach (var use in uses) policy.ApplicationPolicy.Add(new Oid(use));
        return policy;
    }
}
