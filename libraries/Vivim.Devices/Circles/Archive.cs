using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>The keys with which a device reads and writes what is for its person alone.</summary>
/// <param name="OwnKey">The archive key to write with. Only the person's present devices and rotation keys hold it.</param>
/// <param name="Keys">All archive keys that the device knows.</param>
/// <param name="Writers">The person's message keys that no AI uses.</param>
/// <param name="HasSigningKey">Whether the device's key is the person's signing key.</param>
internal sealed record ArchiveAccess(
    ByteString OwnKey, IReadOnlyList<ByteString> Keys, IReadOnlySet<PublicKey> Writers, bool HasSigningKey);

/// <summary>Keeps a person's history at their operator, encrypted for their own devices and their recovery key.</summary>
internal sealed class Archive(DeviceSession session, LogReader reader, AudienceWriter audiences)
{
    private const int BatchEvents = 32;
    private const int SegmentEvents = 500;
    private const int SegmentBytes = 256 << 10;
    private const int SegmentReceipts = 2_000;
    private const string UsageRecord = "archive-usage";

    /// <summary>More of one other person waits for the next day, so that nobody can fill the archive quickly.</summary>
    private const int DailyBytesPerSender = 2 << 20;

    /// <summary>Opens what earlier reads had to skip. A grant may come after the segments that it opens.</summary>
    public async Task UnlockAsync(CancellationToken cancellation)
    {
        var archives = session.ListCircles().FindAll(circle => circle.Kind == CircleKind.Archive);
        int keys;
        do
        {
            keys = session.Installation.ArchiveKeys.Count;
            foreach (var circle in archives.Where(circle => circle.State.HasLockedEntries))
            {
                await reader.RereadAsync(circle, cancellation);
            }
        }
        while (session.Installation.ArchiveKeys.Count > keys);
        session.Installation.ClearNewKeys();
    }

    /// <summary>Whether a batch of events waits, or a receipt, which may only follow its message into the archive.</summary>
    public bool IsDue() => session.Store.Read(sql =>
        EventTable.ListUnarchived(sql, skipped: [], refillThrough: 0, BatchEvents).Count == BatchEvents
        || DeliveryTable.ListOwed(sql).Count > 0);

    /// <summary>Lets new devices in, and uploads the events and the receipts that the archive lacks.</summary>
    public async Task UpdateAsync(CancellationToken cancellation)
    {
        if (session.IsAgent) return;
        var usage = ReadUsage();
        if (session.Installation.ArchiveKeys.Count == 0 && ReadSegment(usage.Clone()).Events.Count == 0) return;
        try
        {
            var circle = await audiences.ShareArchiveAsync(cancellation);
            while (!usage.IsFull && ReadSegment(usage) is { Events.Count: > 0 } segment)
            {
                session.Store.StageRecord(UsageRecord, usage);
                await WriteAsync(circle, segment, withdrawn: [], cancellation);
            }

            while (!usage.IsFull
                && session.Store.Read(sql => DeliveryTable.ListUnarchived(sql, SegmentReceipts)) is [_, ..] receipts)
            {
                await WriteAsync(circle, new ArchiveSegment { Receipts = { receipts } }, withdrawn: [], cancellation);
                session.Store.Stage(sql => DeliveryTable.AddArchived(sql, receipts));
                session.Store.Commit();
            }
        }
        catch (VivimException e) when (e.Reason == ErrorReason.MessageQuotaExceeded.Name)
        {
            usage.IsFull = true;
            session.Store.StageRecord(UsageRecord, usage);
            throw;
        }
    }

    /// <summary>Reads once more the archives that a store of 0.2.0 has read without noting their segments' events.</summary>
    public async Task FindCarriersAsync(CancellationToken cancellation)
    {
        if (session.IsAgent || !session.HasWithdrawals) return;
        foreach (var circle in session.ListCircles().Where(one => one is { Kind: CircleKind.Archive, State.HasCarriers: false }))
        {
            await reader.RereadAsync(circle, cancellation);
        }
    }

    /// <summary>
    /// Archives anew what is left of some segments, so that they can be withdrawn. In the present archive, the same entry
    /// withdraws them. The work depends on those segments, and not on the size of the archive.
    /// </summary>
    /// <param name="former">The archive that has them, which may be at a former operator.</param>
    public async Task ReplaceAsync(LocalCircle former, IEnumerable<ulong> sequences, CancellationToken cancellation)
    {
        LocalCircle? present = null;
        foreach (var (segment, replaced) in CollectRemains(former, sequences))
        {
            present ??= await audiences.ShareArchiveAsync(cancellation);
            await WriteAsync(present, segment, present == former ? replaced : [], cancellation);
            session.Store.Stage(sql => WithdrawalTable.RemoveCarriers(sql, former.Id, replaced));
            session.Store.Commit();
        }
    }

    /// <summary>Lets new devices in, and returns the keys.</summary>
    /// <param name="known">Archive keys from elsewhere.</param>
    public async Task<ArchiveAccess> ShareAsync(IReadOnlyList<ByteString> known, CancellationToken cancellation)
    {
        if (session.IsAgent)
        {
            throw new VivimException(ErrorReason.SignerNotAuthorized.Name, "an AI's device may not use its person's archive");
        }

        if (known.Except(session.Installation.ArchiveKeys).Any())
        {
            session.Installation.AddArchiveKeys(known);
            // Only a new own key goes to all devices again, and takes the other keys along.
            foreach (var archive in session.ListCircles().Where(circle => circle.Kind == CircleKind.Archive))
            {
                archive.State.Audience = null;
                session.Save(archive);
            }
        }

        var shared = await audiences.ShareArchiveAsync(cancellation);
        var self = session.Chain[session.Self];
        return new ArchiveAccess(
            AudienceWriter.RequireKey(shared),
            [.. session.Installation.ArchiveKeys],
            self.Keys.Where(key => !key.Value.IsAgent).Select(key => key.Key).ToHashSet(),
            self.Identity.Identity?.SigningKey == session.Options.Key.PublicKey);
    }

    private Task WriteAsync(LocalCircle circle, ArchiveSegment segment, List<ulong> withdrawn, CancellationToken cancellation)
    {
        var effects = new PendingEntry
        {
            Archived = { segment.Events.Select(record => record.Id) },
            Markers = { segment.Markers.Select(record => record.Id) },
        };
        var body = new EntryBody { Withdraws = { withdrawn } };
        return audiences.WriteAsync(circle, segment.ToByteString(), effects, body, cancellation);
    }

    /// <summary>Packs what the store still has of some segments into fewer ones. Empty ones are left out.</summary>
    private IEnumerable<Remains> CollectRemains(LocalCircle archive, IEnumerable<ulong> sequences)
    {
        var remains = new Remains(new ArchiveSegment(), []);
        HashSet<string> taken = [];
        foreach (var sequence in sequences)
        {
            var ids = session.Store.Read(sql => WithdrawalTable.ListCarried(sql, archive.Id, sequence)).Where(taken.Add);
            foreach (var row in ids.Select(id => session.Store.Read(sql => EventTable.Find(sql, id))).OfType<EventRow>())
            {
                (row.IsErased ? remains.Segment.Markers : remains.Segment.Events).Add(row.Record);
            }

            remains.Replaced.Add(sequence);
            if (remains.Segment.CalculateSize() < SegmentBytes) continue;
            yield return remains;
            remains = new Remains(new ArchiveSegment(), []);
        }

        if (remains.Segment.CalculateSize() > 0) yield return remains;
    }

    private ArchiveUsage ReadUsage()
    {
        var day = session.NowMs / TimeSpan.MillisecondsPerDay;
        var usage = session.Store.ReadRecord(UsageRecord, ArchiveUsage.Parser);
        return usage.Day == day ? usage : new ArchiveUsage { Day = day };
    }

    /// <summary>Takes the next events, and adds them to the usage.</summary>
    private ArchiveSegment ReadSegment(ArchiveUsage usage)
    {
        var used = usage.BytesBySender;
        var skipped = used.Where(one => one.Value >= DailyBytesPerSender && one.Key != session.Self).Select(one => one.Key);
        var segment = new ArchiveSegment();
        var bytes = 0;
        var refill = session.Store.ReadRecord(Mailbox.RecordName, MailboxState.Parser).RefillThrough;
        foreach (var row in session.Store.Read(sql => EventTable.ListUnarchived(sql, skipped, refill, SegmentEvents)))
        {
            if (bytes >= SegmentBytes) break;
            segment.Events.Add(row.Record);
            bytes += row.Record.CalculateSize();
            used[row.Event.Sender] = used.GetValueOrDefault(row.Event.Sender) + row.Record.CalculateSize();
        }

        return segment;
    }

    /// <summary>A new segment, and the sequences of those that it replaces.</summary>
    private sealed record Remains(ArchiveSegment Segment, List<ulong> Replaced);
}
