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
    private const int SegmentEvents = 500;
    private const int SegmentBytes = 256 << 10;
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

    /// <summary>Lets new devices in, and uploads the events that the archive lacks.</summary>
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
                var effects = new PendingEntry { Archived = { segment.Events.Select(record => record.Id) } };
                await audiences.WriteAsync(circle, segment.ToByteString(), effects, expiresMs: 0, cancellation);
            }
        }
        catch (VivimException e) when (e.Reason == ErrorReason.MessageQuotaExceeded.Name)
        {
            usage.IsFull = true;
            session.Store.StageRecord(UsageRecord, usage);
            throw;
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
}
