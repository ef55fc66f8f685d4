using System.Buffers.Binary;
using System.Security.Cryptography;
using Org.BouncyCastle.Tls;
using Vivim.Transport.WebRtc.Ice;

namespace Vivim.Transport.WebRtc.Dtls;

/// <summary>DTLS 1.2 as WebRTC uses it (RFC 8827): each end shows the certificate that its SDP has named.</summary>
internal static class DtlsHandshake
{
    private const int TimeoutMs = 20_000;
    private const int ResendMs = 250;
    private const int RecordHeaderBytes = 13;
    private const int GcmOverheadBytes = 24;

    /// <summary>With TURN's and IPv6's headers, a datagram of this size fits every path's 1,280 bytes.</summary>
    private const int MaxSentBytes = 1_180;

    /// <summary>No media flows, but some stacks end a handshake that has agreed on no SRTP profile.</summary>
    private static readonly UseSrtpData SrtpProfile = new([SrtpProtectionProfile.SRTP_AES128_CM_HMAC_SHA1_80], []);

    /// <summary>Runs the handshake over the agent's path. It blocks.</summary>
    /// <param name="fingerprint">What the other end's SDP has named.</param>
    /// <exception cref="IOException">The handshake has failed. The message says why.</exception>
    public static DtlsTransport Run(IceAgent agent, DtlsIdentity identity, byte[] fingerprint, bool isClient)
    {
        var path = new Path(agent);
        try
        {
            return isClient
                ? new DtlsClientProtocol().Connect(new Client(identity, fingerprint), path)
                : new DtlsServerProtocol().Accept(new Server(identity, fingerprint), path);
        }
        catch (TlsException e)
        {
            var cause = e switch
            {
                { InnerException: WrongCertificateException wrong } => wrong.Message,
                TlsFatalAlertReceived alert =>
                    $"the other end has refused it with {AlertDescription.GetName(alert.AlertDescription)}",
                _ => e.Message,
            };
            throw new IOException($"the DTLS handshake has failed: {cause}", e);
        }
    }

    private static void Verify(Certificate chain, byte[] fingerprint)
    {
        if (!chain.IsEmpty && SHA256.HashData(chain.GetCertificateAt(0).GetEncoded()).SequenceEqual(fingerprint))
        {
            return;
        }

        throw new TlsFatalAlert(AlertDescription.bad_certificate, new WrongCertificateException());
    }

    private sealed class WrongCertificateException()
        : IOException("the other end's certificate does not have the fingerprint of its SDP");

    private sealed class Client(DtlsIdentity identity, byte[] fingerprint)
        : DefaultTlsClient(identity.Crypto), TlsAuthentication
    {
        public override bool IgnoreCorruptDtlsRecords => true;

        public override int GetHandshakeTimeoutMillis() => TimeoutMs;

        public override int GetHandshakeResendTimeMillis() => ResendMs;

        public override TlsAuthentication GetAuthentication() => this;

        public override IDictionary<int, byte[]> GetClientExtensions()
        {
            var extensions = TlsExtensionsUtilities.EnsureExtensionsInitialised(base.GetClientExtensions());
            TlsSrtpUtilities.AddUseSrtpExtension(extensions, SrtpProfile);
            return extensions;
        }

        public void NotifyServerCertificate(TlsServerCertificate serverCertificate) =>
            Verify(serverCertificate.Certificate, fingerprint);

        public TlsCredentials GetClientCredentials(CertificateRequest certificateRequest) =>
            identity.CreateSigner(m_context);

        protected override ProtocolVersion[] GetSupportedVersions() => ProtocolVersion.DTLSv12.Only();

        protected override int[] GetSupportedCipherSuites() =>
            [CipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, CipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256];
    }

    private sealed class Server(DtlsIdentity identity, byte[] fingerprint) : DefaultTlsServer(identity.Crypto)
    {
        public override bool IgnoreCorruptDtlsRecords => true;

        public override int GetHandshakeTimeoutMillis() => TimeoutMs;

        public override int GetHandshakeResendTimeMillis() => ResendMs;

        public override CertificateRequest GetCertificateRequest() => new(
            [ClientCertificateType.ecdsa_sign, ClientCertificateType.rsa_sign],
            TlsUtilities.GetDefaultSupportedSignatureAlgorithms(m_context),
            certificateAuthorities: null);

        public override void NotifyClientCertificate(Certificate clientCertificate) =>
            Verify(clientCertificate, fingerprint);

        public override IDictionary<int, byte[]> GetServerExtensions()
        {
            var extensions = base.GetServerExtensions();
            var offered = TlsSrtpUtilities.GetUseSrtpExtension(m_clientExtensions)?.ProtectionProfiles ?? [];
            if (offered.Contains(SrtpProfile.ProtectionProfiles[0]))
            {
                TlsSrtpUtilities.AddUseSrtpExtension(extensions, SrtpProfile);
            }

            return extensions;
        }

        protected override ProtocolVersion[] GetSupportedVersions() => ProtocolVersion.DTLSv12.Only();

        protected override int[] GetSupportedCipherSuites() => [CipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256];

        protected override TlsCredentialedSigner GetECDsaSignerCredentials() => identity.CreateSigner(m_context);
    }

    /// <summary>The agent's path, as BouncyCastle wants it.</summary>
    private sealed class Path(IceAgent agent) : DatagramTransport
    {
        public int GetReceiveLimit() => IceAgent.MaxDatagramBytes;

        public int GetSendLimit() => MaxSentBytes;

        public int Receive(byte[] buf, int off, int len, int waitMillis) => Receive(buf.AsSpan(off, len), waitMillis);

        /// <summary>
        /// BouncyCastle calls again until its own timeout has passed. By 0, it means that it has none.
        /// </summary>
        public int Receive(Span<byte> buffer, int waitMillis)
        {
            var length = agent.Receive(buffer, waitMillis == 0 ? IceCore.Pace : TimeSpan.FromMilliseconds(waitMillis));
            return length >= 0 && HasWholeRecords(buffer[..length]) ? length : -1;
        }

        public void Send(byte[] buf, int off, int len) => Send(buf.AsSpan(off, len));

        public void Send(ReadOnlySpan<byte> buffer) => agent.Send(buffer);

        public void Close() => agent.Close();

        /// <summary>
        /// BouncyCastle ends the session at an encrypted record that is too short for its tag. Anybody who can forge
        /// the other end's address could send one.
        /// </summary>
        private static bool HasWholeRecords(ReadOnlySpan<byte> datagram)
        {
            while (datagram.Length >= RecordHeaderBytes)
            {
                var isEncrypted = BinaryPrimitives.ReadUInt16BigEndian(datagram[3..]) > 0;
                var length = BinaryPrimitives.ReadUInt16BigEndian(datagram[(RecordHeaderBytes - 2)..]);
                if (RecordHeaderBytes + length > datagram.Length) return false;
                if (isEncrypted && length < GcmOverheadBytes) return false;
                datagram = datagram[(RecordHeaderBytes + length)..];
            }

            return datagram.IsEmpty;
        }
    }
}
