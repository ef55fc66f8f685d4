using Vivim.Transport.WebRtc.Ice;

namespace Vivim.Transport.WebRtc.Sdp;

/// <summary>Who begins the DTLS handshake (RFC 8842). The names are those of SDP's <c>a=setup</c>.</summary>
internal enum DtlsSetup
{
    /// <summary>The answer decides.</summary>
    ActPass,
    Active,
    Passive,
}

/// <summary>An offer or an answer for one SCTP association, with all its candidates.</summary>
/// <param name="Fingerprint">SHA-256 of the end's certificate.</param>
internal sealed record SessionDescription(
    IceCredentials Ice, byte[] Fingerprint, DtlsSetup Setup, IReadOnlyList<Candidate> Candidates)
{
    /// <summary>The name of the media section, which an answer repeats.</summary>
    public string MediaId { get; init; } = "0";

    public ushort SctpPort { get; init; } = 5_000;

    /// <summary>The longest message that the end takes, or 0 for any. The default is that of RFC 8841.</summary>
    public int MaxMessageBytes { get; init; } = 64 << 10;

    /// <summary>Whether the end only answers checks, so that the other must control.</summary>
    public bool IsIceLite { get; init; }

    /// <summary>Whether the section has the syntax of RFC 8841's drafts, which aiortc offers.</summary>
    public bool UsesSctpMap { get; init; }
}
