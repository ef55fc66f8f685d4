using System.Net;

namespace Vivim.Transport.WebRtc.Ice;

/// <summary>Decides which addresses one association may use. The other end may be a stranger.</summary>
public interface ICandidateFilter
{
    /// <summary>
    /// Where the other end's SDP comes from, or null. TURN lets it in, in case no candidate names it.
    /// </summary>
    IPAddress? Source { get; }

    /// <summary>Whether the other end may learn an address of this one.</summary>
    bool MayTell(IPEndPoint own);

    /// <summary>Whether this end may send checks to an address that the other has named. Asked once for each.</summary>
    bool MayCheck(IPEndPoint remote);
}
