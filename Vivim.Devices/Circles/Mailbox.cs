using Vivim.Client;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>What a device may do so that other operators find its person's mailbox at the called one.</summary>
public enum MailboxClaim
{
    /// <summary>Send no transaction.</summary>
    None,

    /// <summary>Name this operator on the chain, if it has peers and the person has named none.</summary>
    IfMissing,

    /// <summary>Name this operator, also in place of another.</summary>
    Move,
}

/// <summary>Brings a device level with its person's mailbox. A circle that fails does not hold up the others.</summary>
internal sealed class Mailbox
{
    /// <summary>Bounds the listing of a node that never ends it.</summary>
    private const int MaxPages = 200;

    /// <summary>How long other operators usually need to deliver what has waited for a new endpoint.</summary>
    private static readonly TimeSpan DeliveryPause = TimeSpan.FromSeconds(2);

    private readonly DeviceSession session;

    public Mailbox(DeviceSession session)
    {
        this.session = session;
        var reader = new LogReader(session);
        Writer = new LogWriter(session, reader);
        Groups = new GroupWriter(session, Writer);
        var audiences = new AudienceWriter(session, Writer);
        Outbox = new Outbox(session, Writer, Groups, audiences);
        Archive = new Archive(session, reader, audiences);
    }

    public LogWriter Writer { get; }

    public GroupWriter Groups { get; }

    public Outbox Outbox { get; }

    public Archive Archive { get; }

    /// <summary>Checks this device's key, and makes it reachable.</summary>
    public async Task ConnectAsync(MailboxClaim claim, CancellationToken cancellation)
    {
        var mailbox = await session.Service.GetMailboxAsync("", cancellation);
        session.Home = mailbox.Home;
        session.MessageOptions = mailbox.Options;
        await session.Chain.LoadAsync([session.Self], cancellation);
        var self = session.Chain[session.Self];
        if (!self.Keys.ContainsKey(session.Options.Key.PublicKey))
        {
            throw new VivimException(
                ErrorReason.SignerNotAuthorized.Name, $"this key may not use the messages of {session.Self}");
        }

        var named = MailboxEndpoint.Find(self.Identity.Endpoints);
        if (named is not null && named != mailbox.Home && claim != MailboxClaim.Move)
        {
            throw new VivimException(
                "MAILBOX_ELSEWHERE", "your mailbox is at another operator: call its node, or run: vivim messages move");
        }

        await session.Installation.PublishAsync(session.Service, session.Home, isForced: false, cancellation);
        var isWanted = claim == MailboxClaim.Move || (claim == MailboxClaim.IfMissing && mailbox.HasPeers);
        if (isWanted && named != mailbox.Home) await NameEndpointAsync(self.Identity, cancellation);
    }

    /// <summary>Reads all logs, sends what waits, and updates the archive.</summary>
    public async Task SyncAsync(CancellationToken cancellation)
    {
        var isComplete = true;
        foreach (var item in await ListAsync(cancellation))
        {
            isComplete &= await TryAsync(
                $"the circle {item.Circle[..12]} cannot be read", () => ReadAsync(item, cancellation));
        }

        if (session.Installation.HasNewKeys) await Archive.UnlockAsync(cancellation);
        if (isComplete) session.Installation.Prune();
        foreach (var conversation in Outbox.ListConversations())
        {
            await TryAsync("a message still waits in the outbox", () => Outbox.RetryAsync(conversation, cancellation));
        }

        var broken = session.ListCircles()
            .FindAll(circle => circle.State is { NeedsRestart: true, Status: MailboxStatus.Active });
        await session.Installation.PublishAsync(session.Service, session.Home, isForced: broken.Count > 0, cancellation);
        foreach (var circle in broken)
        {
            var failure = $"the circle {circle.Id[..12]} cannot be joined again";
            await TryAsync(failure, () => Groups.WriteAsync(circle, null, cancellation));
        }

        await UpdateArchiveAsync(cancellation);
    }

    /// <summary>No failure of the node ends it, since the operation before it has taken effect.</summary>
    public async Task UpdateArchiveAsync(CancellationToken cancellation)
    {
        try
        {
            await Archive.UpdateAsync(cancellation);
        }
        catch (Exception e) when (Failures.IsOfCircle(e))
        {
            session.Report.Warnings.Add($"your archive is not up to date: {e.Message}");
        }
    }

    private async Task NameEndpointAsync(ProvenIdentity identity, CancellationToken cancellation)
    {
        var options = session.Options;
        if (identity.Identity?.SigningKey != options.Key.PublicKey)
        {
            session.Report.Warnings.Add(
                "people at other operators cannot reach you until you run 'vivim messages' with your signing key");
            return;
        }

        var others = identity.Endpoints.Where(endpoint => endpoint.Type != MailboxEndpoint.Type);
        var person = await options.Client.AsAsync(options.Key, options.Person, cancellation);
        await person.SetEndpointsAsync([.. others, new ServiceEndpoint(MailboxEndpoint.Type, session.Home)], cancellation);
        await Task.Delay(DeliveryPause, cancellation);
    }

    private async Task<List<MailboxItem>> ListAsync(CancellationToken cancellation)
    {
        List<MailboxItem> items = [];
        var token = "";
        for (var pages = 0; pages == 0 || (token.Length > 0 && pages < MaxPages); pages++)
        {
            var page = await session.Service.GetMailboxAsync(token, cancellation);
            items.AddRange(page.Items.Where(item => CircleFields.IsId(item.Circle)));
            token = page.NextPageToken;
        }

        return items;
    }

    private async Task ReadAsync(MailboxItem item, CancellationToken cancellation)
    {
        var circle = session.GetCircle(item.Circle);
        var state = circle.State;
        if (state.Status != item.Status)
        {
            state.Status = item.Status;
            session.Save(circle);
        }

        if (item.Status == MailboxStatus.Hidden || (item.Head <= state.Cursor && state.Pending is null)) return;
        if (session.NowMs < state.RetryAtMs) return;
        try
        {
            await Writer.SettleAsync(circle, cancellation);
        }
        catch (VivimException e) when (e.Reason == LogReader.RosterUnproven)
        {
            // Another operator can plant such circles, and each attempt searches the chain.
            state.RetryAtMs = session.NowMs + TimeSpan.MillisecondsPerDay;
            session.Save(circle);
            throw;
        }
    }

    /// <summary>Only a failure of the called node ends the whole operation.</summary>
    private async Task<bool> TryAsync(string failure, Func<Task> step)
    {
        try
        {
            await step();
            return true;
        }
        catch (Exception e) when (Failures.IsOfCircle(e) && e is not VivimException { Reason: VivimException.Unreachable })
        {
            session.Report.Warnings.Add($"{failure}: {e.Message}");
            return false;
        }
    }
}
