using Google.Protobuf;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>Keeps a person's history at their operator, encrypted for their own devices and their recovery key.</summary>
internal sealed class Archive(DeviceSession session, LogReader reader, AudienceWriter audiences)
{
    private const int SegmentEvents = 500;
    private const int SegmentBytes = 256 << 10;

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
    }

    /// <summary>Lets new devices in, and uploads the events that the archive lacks.</summary>
    public async Task UpdateAsync(CancellationToken cancellation)
    {
        if (session.Installation.ArchiveKeys.Count == 0 && ReadSegment().Events.Count == 0) return;
        var circle = await audiences.ShareArchiveAsync(cancellation);
        while (ReadSegment() is { Events.Count: > 0 } segment)
        {
            var effects = new PendingEntry { Archived = { segment.Events.Select(record => record.Id) } };
            await audiences.WriteAsync(circle, segment.ToByteString(), effects, expiresMs: 0, cancellation);
        }
    }

    private ArchiveSegment ReadSegment()
    {
        var segment = new ArchiveSegment();
        var bytes = 0;
        foreach (var row in session.Store.Read(sql => EventTable.ListUnarchived(sql, SegmentEvents)))
        {
            if (bytes >= SegmentBytes) break;
            segment.Events.Add(row.Record);
            bytes += row.Record.CalculateSize();
        }

        return segment;
    }
}
