using Vivim.Client;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Identities;

namespace Vivim.Devices.Circles;

/// <summary>What a device may do so that other operators find its person's mailbox at the called one.</summary>
internal enum MailboxClaim
{
    /// <summary>Send no transaction.</summary>
    None,

    /// <summary>Name this operator on the chain, if it has peers and the person has named none.</summary>
    IfMissing,

    /// <summary>Name this operator, also in place of another.</summary>
    Move,
}

/// <summary>Names the called operator on the chain as the home of the person's mailbox.</summary>
internal static class EndpointClaim
{
    /// <summary>How long other operators usually need to deliver what has waited for a new endpoint.</summary>
    private static readonly TimeSpan DeliveryPause = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(10);

    /// <summary>While the chain stands, only one operation in this time waits for it.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(10);

    /// <summary>Names the operator, and waits for the commit.</summary>
    /// <returns>False if this key may not do that.</returns>
    public static async Task<bool> NameAsync(DeviceSession session, CancellationToken cancellation)
    {
        if (!MayName(session)) return false;
        var others = session.Chain[session.Self].Identity.Endpoints.Where(one => one.Type != MailboxEndpoint.Type);
        await session.Node.SetEndpointsAsync(
            [.. others, new ServiceEndpoint(MailboxEndpoint.Type, session.Home)], cancellation);
        await Task.Delay(DeliveryPause, session.Options.Clock, cancellation);
        return true;
    }

    /// <summary>As <see cref="NameAsync"/>, but a chain that stands or refuses only causes a warning.</summary>
    public static async Task<bool> TryNameAsync(DeviceSession session, CancellationToken cancellation)
    {
        const string Warning = "people at other operators cannot reach you until the chain has named your mailbox";
        if (!MayName(session)) return false;
        var state = session.Store.ReadRecord(Mailbox.RecordName, MailboxState.Parser);
        if (Math.Abs(session.NowMs - state.ClaimedMs) < RetryPause.TotalMilliseconds)
        {
            session.Report.Warnings.Add(Warning);
            return false;
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(CommitTimeout + DeliveryPause);
        try
        {
            return await NameAsync(session, timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            session.Report.Warnings.Add($"{Warning}: it has made no block for that yet");
            state.ClaimedMs = session.NowMs;
            session.Store.StageRecord(Mailbox.RecordName, state);
            session.Store.Commit();
        }
        catch (VivimException e) when (e.Reason != VivimException.Unreachable)
        {
            session.Report.Warnings.Add($"{Warning}: {e.Message}");
        }

        return false;
    }

    private static bool MayName(DeviceSession session)
    {
        if (session.Chain[session.Self].Identity.Identity?.SigningKey == session.Options.Key.PublicKey) return true;
        session.Report.Warnings.Add(
            "people at other operators cannot reach you until you run 'vivim messages' with your signing key");
        return false;
    }
}
