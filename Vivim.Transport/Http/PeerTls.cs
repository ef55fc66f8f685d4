using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Vivim.Protocol;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Http;

/// <summary>The PEM files of the section <c>peers.tls</c>. An empty name means none.</summary>
/// <param name="Certificate">The node's certificate, followed by its intermediates.</param>
/// <param name="Authority">Authorities to trust beside the system's.</param>
internal sealed record TlsFiles(string Certificate = "", string Key = "", string Authority = "");

/// <summary>
/// TLS for <c>wss</c> and HTTP/3. It gets a connection past browsers and proxies; Noise inside it proves the peer.
/// A renewed certificate is served without a restart. Thread-safe.
/// </summary>
internal sealed class PeerTls
{
    private const int MaxPemBytes = 1 << 20;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    private readonly Lock gate = new();
    private readonly TlsFiles files;
    private readonly TimeProvider clock;
    private readonly ILogger log;
    private readonly X509Certificate2Collection authorities;
    private SslStreamCertificateContext? served;
    private (DateTime Certificate, DateTime Key) writeTimes;
    private long? failedAt;

    /// <exception cref="IOException">A file cannot be used. The message names it and its setting.</exception>
    public PeerTls(TlsFiles files, TimeProvider clock, ILogger log)
    {
        this.files = files;
        this.clock = clock;
        this.log = log;
        authorities = files.Authority.Length > 0 ? Read("authority", files.Authority, ReadCertificates) : [];
        if (files.Certificate.Length == 0) return;
        writeTimes = GetWriteTimes();
        served = LoadCertificate();
    }

    /// <summary>Finds the cause of a failed TLS handshake among an exception's inner ones, or returns null.</summary>
    public static AttemptException? FindFailure(Exception? failure) => failure switch
    {
        null => null,
        AttemptException known => known,
        AuthenticationException or HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            FindFailure(failure.InnerException) ?? new AttemptException(
                DialCause.Certificate, $"TLS has failed: {PrintableText.Of(failure.GetBaseException().Message, 200)}"),
        _ => FindFailure(failure.InnerException),
    };

    /// <summary>The certificate that the files hold now, or the last good one while they are being replaced.</summary>
    public SslStreamCertificateContext? GetCertificate()
    {
        lock (gate)
        {
            // A renewal may fix a file's owner or mode last, which changes no write time.
            var isRetryDue = failedAt is { } at && clock.GetElapsedTime(at) >= RetryPause;
            if (served is null || (GetWriteTimes() == writeTimes && !isRetryDue)) return served;
            writeTimes = GetWriteTimes();
            try
            {
                served = LoadCertificate();
                failedAt = null;
            }
            catch (IOException e)
            {
                failedAt = clock.GetTimestamp();
                log.LogWarning("{Failure}; the node keeps serving its previous certificate", e.Message);
            }

            return served;
        }
    }

    /// <summary>
    /// Makes the handler of one dial. It trusts the system's authorities and those of the setting, goes nowhere but to
    /// the address, and does not tell the peer this node's trace ids.
    /// </summary>
    public SocketsHttpHandler CreateHandler() => new()
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        ActivityHeadersPropagator = null,
        SslOptions = new SslClientAuthenticationOptions { RemoteCertificateValidationCallback = Validate },
    };

    private static X509Certificate2Collection ReadCertificates(string file)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(RegularFile.ReadText(file, MaxPemBytes));
        return certificates.Count > 0 ? certificates : throw new IOException("it holds no certificate in PEM");
    }

    private static T Read<T>(string setting, string file, Func<string, T> read)
    {
        try
        {
            return read(file);
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or InvalidDataException or CryptographicException)
        {
            throw new IOException($"{Path.GetFullPath(file)} (vivim.peers.tls.{setting}) cannot be used: {e.Message}", e);
        }
    }

    private (DateTime, DateTime) GetWriteTimes()
    {
        return (Of(files.Certificate), Of(files.Key));

        // Certbot renews a certificate by pointing a link at a new file.
        static DateTime Of(string file)
        {
            try
            {
                return (File.ResolveLinkTarget(file, returnFinalTarget: true) ?? new FileInfo(file)).LastWriteTimeUtc;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return default;
            }
        }
    }

    private SslStreamCertificateContext LoadCertificate()
    {
        var chain = Read("certificate", files.Certificate, ReadCertificates);
        var own = Read("key", files.Key, key =>
        {
            try
            {
                return X509Certificate2.CreateFromPem(chain[0].ExportCertificatePem(), RegularFile.ReadSecret(key));
            }
            catch (Exception e) when (e is ArgumentException or CryptographicException)
            {
                throw new IOException($"it is not the unencrypted private key of {files.Certificate}", e);
            }
        });
        return SslStreamCertificateContext.Create(own, chain, offline: true);
    }

    /// <summary>Throws instead of returning false, because only an exception carries the cause to the dialer.</summary>
    private bool Validate(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            throw new AttemptException(DialCause.Certificate, "the TLS certificate there names another host");
        }

        if (errors == SslPolicyErrors.None) return true;
        if (chain is not null && certificate is X509Certificate2 presented && authorities.Count > 0)
        {
            chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
            if (chain.Build(presented)) return true;
        }

        var hasExpired = chain?.ChainStatus.Any(one => one.Status == X509ChainStatusFlags.NotTimeValid) == true;
        throw new AttemptException(
            DialCause.Certificate,
            hasExpired
                ? "the TLS certificate there has expired, or is not valid yet"
                : "the TLS certificate there is not trusted: add its authority to peers.tls.authority");
    }
}
