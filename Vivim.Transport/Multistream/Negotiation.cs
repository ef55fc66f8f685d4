using Vivim.Transport.Streams;

namespace Vivim.Transport.Multistream;

/// <summary>Runs a <see cref="MultistreamCore"/> over a stream.</summary>
internal static class Negotiation
{
    /// <summary>Answers a dialer's proposals until one is accepted.</summary>
    /// <returns>The protocol.</returns>
    public static async Task<string> Accept(Stream stream, Func<string, bool> speaks, CancellationToken cancellation)
    {
        var core = new MultistreamCore(speaks);
        while (core.Selected is null)
            await stream.WriteAsync(core.Listen(await stream.ReadFrame(MultistreamCore.MaxMessageBytes, cancellation)), cancellation);
        return core.Selected;
    }

    /// <summary>Reads the answer to <see cref="MultistreamCore.Proposal"/>.</summary>
    /// <returns>Whether the listener speaks the protocol.</returns>
    public static async Task<bool> Confirm(Stream stream, string protocol, CancellationToken cancellation)
    {
        var core = new MultistreamCore(answer => answer == protocol);
        while (core.Selected is null)
        {
            if (!core.Hear(await stream.ReadFrame(MultistreamCore.MaxMessageBytes, cancellation))) return false;
        }

        return true;
    }
}
