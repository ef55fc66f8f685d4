using System.Text;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Sources;
using Vivim.Social.Content.Workers;
using Vivim.Storage.Content;

namespace Vivim.Social.Content;

/// <summary>A pin, and where its file is now.</summary>
/// <param name="Holders">The names of the nodes that hold the whole file.</param>
public sealed record PinState(Pin Pin, IReadOnlyList<string> Holders, int WantedReplicas);

/// <summary>One page of pins.</summary>
/// <param name="UsedBytes">What counts against the caller's quota.</param>
/// <param name="QuotaBytes">Null for a caller without a quota.</param>
public sealed record PinPage(IReadOnlyList<PinState> Pins, bool HasMore, long UsedBytes, long? QuotaBytes);

/// <summary>The pins of the whole cluster. Every node gives the same answers.</summary>
public sealed class Pins
{
    /// <summary>The longest reason, in bytes of UTF-8.</summary>
    public const int MaxReasonBytes = 256;

    private readonly ContentStores stores;
    private readonly ContentSources sources;
    private readonly Replication replication;
    private readonly SecondHolder secondHolder;

    internal Pins(ContentStores stores, ContentSources sources, Replication replication, SecondHolder secondHolder)
    {
        this.stores = stores;
        this.sources = sources;
        this.replication = replication;
        this.secondHolder = secondHolder;
    }

    /// <summary>
    /// Pins a file that some node holds, and copies it to this node if only outsiders hold it. When this returns, no gc will free the file.
    /// </summary>
    /// <exception cref="CallRefusedException">CONTENT_UNKNOWN, CONTENT_UNAVAILABLE, STORAGE_QUOTA_EXCEEDED or INVALID_ARGUMENT.</exception>
    public async Task<PinState> Add(ContentCaller caller, Cid cid, string reason, CancellationToken cancellation)
    {
        RequireReason(reason);
        stores.Takedowns.RequireStorable(caller.Owner);
        var reader = await sources.OpenFor(caller, cid, cancellation);
        var pin = new Pin(caller.Owner, cid, reader.Tree.Size, reason);
        var isNew = await stores.Claims(claims => claims.WantedSize(cid), cancellation) is null;
        if (isNew && !caller.IsOperator) stores.Total.RequireRoom(pin.Size);
        if (reason == ClaimTable.ReceivedReason)
        {
            // An operator's own pins have no limit, but what others send them must have one.
            await stores.Claims(claims => claims.AddReceived(pin, stores.Settings.Quota), cancellation);
        }
        else
        {
            await stores.Claims(claims => claims.Add(pin, stores.QuotaOf(caller)), cancellation);
        }

        if (isNew) stores.Total.Add(pin.Size);
        if (reader.IsForeign) await replication.Import(caller, reader, cancellation);
        // If no holder confirms, the pin stays: another call of this owner may rely on the same row.
        var survey = await Confirm(cid, pin.Size);
        if (survey.Holders(cid).Count == 0) throw survey.Unknown(cid);
        return new PinState(pin, survey.Replicas(cid), stores.Settings.Replicas);
    }

    /// <summary>Removes a pin.</summary>
    /// <param name="owner">Null for the caller. Only an operator may name another owner.</param>
    /// <returns>False if the owner had no such pin.</returns>
    /// <exception cref="CallRefusedException">NOT_AN_OPERATOR.</exception>
    public Task<bool> Remove(ContentCaller caller, Cid cid, string? owner, CancellationToken cancellation) =>
        owner is null || owner == caller.Owner || caller.IsOperator
            ? stores.Claims(claims => claims.Remove(owner ?? caller.Owner, cid, stores.Settings.Grace), cancellation)
            : throw ErrorReason.NotAnOperator.Because("only an operator may remove the pin of another owner");

    /// <summary>Removes all pins of a person who may store no more, and returns their number.</summary>
    public Task<int> RemoveAll(string owner, CancellationToken cancellation) =>
        stores.Claims(claims => claims.RemoveOwner(owner), cancellation);

    /// <summary>Removes the caller's pin of a file, if they have it only because it has come with a message.</summary>
    public Task<bool> RemoveReceived(ContentCaller caller, Cid cid, CancellationToken cancellation) =>
        stores.Claims(claims => claims.RemoveReceived(caller.Owner, cid, stores.Settings.Grace), cancellation);

    /// <summary>Lists at most 100 pins, and asks every node which of the files it holds.</summary>
    /// <param name="after">The last pin of the previous page, or null.</param>
    /// <exception cref="CallRefusedException">NOT_AN_OPERATOR: a person asks for the pins of all owners.</exception>
    public async Task<PinPage> List(ContentCaller caller, bool allOwners, (Cid Cid, string Owner)? after, CancellationToken cancellation)
    {
        const int page = ContentMessage.MaxFiles;
        if (allOwners && !caller.IsOperator) throw ErrorReason.NotAnOperator.Because("only an operator may list the pins of all owners");
        var (found, used) = await stores.Claims(
            claims => (claims.List(allOwners ? null : caller.Owner, after, page + 1), claims.UsedBytes(caller.Owner)), cancellation);
        var survey = await sources.Survey([.. found.Take(page).Select(pin => pin.Cid).Distinct()], keep: false, cancellation);
        return new PinPage(
            [.. found.Take(page).Select(pin => new PinState(pin, survey.Replicas(pin.Cid), stores.Settings.Replicas))],
            found.Count > page,
            used,
            caller.IsOperator ? null : stores.Settings.Quota.Bytes);
    }

    /// <summary>PostgreSQL cannot store U+0000, and no reason needs control characters.</summary>
    internal static void RequireReason(string reason)
    {
        if (Encoding.UTF8.GetByteCount(reason) > MaxReasonBytes || reason.Any(char.IsControl))
            throw ErrorReason.InvalidArgument.Because($"a reason has at most {MaxReasonBytes} bytes, and no control characters");
    }

    /// <summary>As <see cref="Confirm"/>, for an upload. It first waits for a <see cref="SecondHolder"/>.</summary>
    /// <exception cref="CallRefusedException">CONTENT_UNAVAILABLE: the copy is still under way.</exception>
    internal async Task ConfirmUpload(ContentFile file, CancellationToken cancellation)
    {
        var survey = await sources.Survey([file.Cid], keep: true, CancellationToken.None);
        string? second = null;
        try
        {
            second = await secondHolder.Await(file, survey, cancellation);
        }
        finally
        {
            Announce(file.Cid, file.Size, survey, second);
        }
    }

    /// <summary>
    /// Follows a new pin. A gc may have read the pins just before. Either it has deleted its copy by now, or this stops it.
    /// Then the nodes that should copy the file learn of the pin.
    /// </summary>
    private async Task<Survey> Confirm(Cid cid, long size)
    {
        var survey = await sources.Survey([cid], keep: true, CancellationToken.None);
        Announce(cid, size, survey, newHolder: null);
        return survey;
    }

    /// <summary>Tells only the nodes that have work to do, since each of them asks all members what they hold.</summary>
    /// <param name="newHolder">A node that has copied the file since the survey.</param>
    private void Announce(Cid cid, long size, Survey survey, string? newHolder)
    {
        var replicas = survey.Replicas(cid);
        if (newHolder is not null) replicas.Add(newHolder);
        var damaged = survey.Holders(cid).Select(holder => holder.Name).Except(replicas);
        var additions = Placement.Additions(cid, replicas, survey.WithRoom(size), stores.Settings.Replicas);
        var names = damaged.Union(additions).ToList();
        sources.Peers.Announce(cid, names);
        if (names.Contains(sources.Local.Name)) replication.Notice(cid);
    }
}
