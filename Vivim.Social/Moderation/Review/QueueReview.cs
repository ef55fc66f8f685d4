using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Moderation.Reports;
using Vivim.Social.Moderation.Tables;
using Vivim.Social.Review;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Moderation.Review;

/// <summary>The one queue of reports, appeals and proposals, as moderation.proto describes.</summary>
public sealed class QueueReview
{
    /// <summary>A page takes no further item once it has this size.</summary>
    private const int PageBytes = 1 << 20;

    private const int PageSize = 20;

    private readonly ModerationStore store;
    private readonly IContentReview content;
    private readonly ITakedownFilter filter;
    private readonly IDecisionReview decisions;
    private readonly ProposalIndex proposals;
    private readonly ILogger log;

    internal QueueReview(
        ModerationStore store, IContentReview content, ITakedownFilter filter, IDecisionReview decisions, ILogger log)
    {
        this.store = store;
        this.content = content;
        this.filter = filter;
        this.decisions = decisions;
        this.log = log;
        proposals = new ProposalIndex(decisions, content, filter);
    }

    /// <summary>Lists a page of the queue, oldest first.</summary>
    public async Task<ListQueueResponse> List(uint offset, CancellationToken cancellation)
    {
        // Each of the two sources gives as many of its oldest entries as could reach this page.
        var end = int.CreateSaturating((long)offset + PageSize);
        var proposed = await proposals.List(cancellation);
        var stored = await store.Read(tables => tables.Queue.List(end), cancellation);
        var total = proposed.Count + await store.Read(tables => tables.Queue.Count(), cancellation);
        var merged = stored.Concat(proposed.Take(end)).OrderBy(entry => entry.SinceMs);

        var page = new ListQueueResponse { Total = (uint)total };
        foreach (var entry in merged.Skip(int.CreateSaturating(offset)).Take(PageSize))
        {
            if (await Describe(entry, cancellation) is { } item) page.Items.Add(item);
            if (page.CalculateSize() >= PageBytes) break;
        }

        page.WithheldFiles.AddRange(await ListWithheldFiles(page.Items, cancellation));
        var persons = page.Items.SelectMany(ListPersons).Where(did => did.Length > 0).Select(did => Did.Parse(did));
        page.Names.Add(await content.GetNames([.. persons], cancellation));
        return page;
    }

    /// <summary>Closes all of some reports, or none.</summary>
    public async Task Dismiss(IReadOnlyList<string> ids, string by)
    {
        if (ids.Count is 0 or > ReportTable.MaxPerItem)
        {
            throw ErrorReason.InvalidArgument.Because($"name 1 to {ReportTable.MaxPerItem} reports, not {ids.Count}");
        }

        await store.Write(tables =>
        {
            foreach (var id in ids)
            {
                var isClosed = id.All(char.IsAsciiHexDigit) && tables.Reports.Close(id, tables.NowMs);
                if (!isClosed) throw ErrorReason.ReportUnknown.Because($"there is no report '{id}'");
            }

            return true;
        });
        log.LogInformation("{Moderator} has dismissed the reports {Ids}", by, string.Join(' ', ids));
    }

    /// <summary>Reads a picture that a report keeps, or a file that is taken down.</summary>
    public async Task<ReadEvidenceResponse> ReadEvidence(Cid file, CancellationToken cancellation)
    {
        var bytes = await store.Read(tables => tables.Reports.FindPicture(file), cancellation);
        if (bytes is null && !filter.Current.Files.Contains(file))
        {
            throw ErrorReason.ContentUnknown.Because($"no report and no takedown has {file}");
        }

        bytes ??= await content.ReadFile(file, ReportIntake.MaxPictureBytes, cancellation);
        return new ReadEvidenceResponse { Data = UnsafeByteOperations.UnsafeWrap(bytes), MediaType = MediaType.Of(bytes) };
    }

    /// <summary>Counts the items that began to wait before a time.</summary>
    internal async Task<long> CountBefore(long timeMs, CancellationToken cancellation) =>
        (await proposals.List(cancellation)).Count(entry => entry.SinceMs < timeMs)
        + await store.Read(tables => tables.Queue.CountBefore(timeMs), cancellation);

    private static IEnumerable<ReviewedContent> ListContents(QueueItem item) =>
        [item.Subject, .. item.Context, .. item.Reports.Select(report => report.Snapshot).OfType<ReviewedContent>()];

    private static IEnumerable<string> ListPersons(QueueItem item) =>
    [
        .. ListContents(item).Select(one => one.Author),
        .. item.Reports.Select(report => report.Reporter),
        .. item.Reports.SelectMany(report => report.Messages).Select(message => message.Author),
        .. item.Appealed?.Appeals.Select(appeal => appeal.Author) ?? [],
    ];

    /// <summary>The files that are taken down, and the copies of those that an author has removed since a report.</summary>
    private async Task<List<string>> ListWithheldFiles(IReadOnlyList<QueueItem> items, CancellationToken cancellation)
    {
        var takenDown = FilesOf(items.SelectMany(ListContents)).Where(filter.Current.Files.Contains);
        var earlier = FilesOf(items.SelectMany(item => item.Reports).Select(report => report.Snapshot).OfType<ReviewedContent>());
        var copied = await store.Read(
            tables => earlier.FindAll(file => tables.Reports.HasPicture(file)), cancellation);
        return [.. takenDown.Union(copied).Select(file => $"{file}")];

        static List<Cid> FilesOf(IEnumerable<ReviewedContent> contents) =>
            [.. contents.SelectMany(one => one.Attachments).Select(file => Cid.Parse(file.Cid)).Distinct()];
    }

    /// <returns>Null if an appealed takedown has just been lifted.</returns>
    private async Task<QueueItem?> Describe(QueueEntry entry, CancellationToken cancellation)
    {
        var target = Target.Parse(entry.Target);
        var item = new QueueItem { CreatedMs = entry.SinceMs, Subject = await content.Describe(target, cancellation) };
        item.Context.AddRange(await content.DescribeContext(target, cancellation));
        if (entry.Decision != 0)
        {
            item.Proposal = await decisions.Get(entry.Decision, cancellation);
            return item;
        }

        if (entry.Takedown != 0)
        {
            item.Appealed = await store.Read(tables => tables.Takedowns.Find(target), cancellation);
            if (item.Appealed is null) return null;
        }

        item.Reports.AddRange(await store.Read(
            tables => item.Appealed is null ? tables.Reports.ListOpen(target) : tables.Reports.ListClosed(target), cancellation));
        foreach (var report in item.Reports.Where(report => LooksSame(report.Snapshot, item.Subject))) report.Snapshot = null;
        return item;
    }

    private static bool LooksSame(ReviewedContent one, ReviewedContent other) =>
        one.Text == other.Text && one.Attachments.Equals(other.Attachments);
}
