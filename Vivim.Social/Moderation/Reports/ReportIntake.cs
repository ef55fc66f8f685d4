using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Moderation.Requests;
using Vivim.Social.Moderation.Tables;
using Vivim.Social.Review;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Moderation.Reports;

/// <summary>Takes private reports, and erases them some time after they are closed.</summary>
public sealed class ReportIntake
{
    /// <summary>The most bytes of one report's pictures.</summary>
    public const int MaxPictureBytes = 8 << 20;

    private const int IdLength = 16;

    /// <summary>Long enough for an appeal, whose moderator needs the evidence.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromDays(30);

    private static readonly ReportUsage MaxOfReporter = new(Reports: 200, Bytes: 64 << 20);
    private static readonly ReportUsage MaxInAll = new(Reports: 50_000, Bytes: 1 << 30);

    private readonly ModerationStore store;
    private readonly TargetResolver targets;
    private readonly IContentReview content;
    private readonly AuthorKeys authors;
    private readonly ILogger log;

    internal ReportIntake(
        ModerationStore store, TargetResolver targets, IContentReview content, AuthorKeys authors, ILogger log)
    {
        this.store = store;
        this.targets = targets;
        this.content = content;
        this.authors = authors;
        this.log = log;
    }

    internal Loop ExpiryLoop => Loop.Every(TimeSpan.FromMinutes(10), "report-expiry", EraseExpired);

    /// <summary>Stores a report with its target's text and pictures, so that an edit or a deletion hides nothing.</summary>
    public async Task<SubmitReportResponse> Submit(SubmitReportRequest request, Did reporter, CancellationToken cancellation)
    {
        if (request.Reason == ReportReason.Unspecified || !Enum.IsDefined(request.Reason))
        {
            throw ErrorReason.InvalidArgument.Because("a report needs a reason, such as REPORT_REASON_SPAM");
        }

        var target = await targets.Resolve(request.Target, cancellation);
        MessageEvidence.Validate(target, request.Messages);
        await MessageEvidence.Verify(request.Messages, authors, cancellation);
        var report = new PrivateReport
        {
            Target = target.Name,
            Reporter = $"{reporter}",
            Reason = request.Reason,
            Comment = RequestText.Validate("comment", request.Comment, isOptional: true),
            Messages = { request.Messages },
            Snapshot = await content.Describe(target, cancellation),
        };
        report.Id = ComputeId(report);
        if (await store.Write(tables => TryAdd(tables, report, reporter)))
        {
            log.LogInformation("report {Id} waits for a moderator", report.Id);
            await KeepPictures(report, cancellation);
        }

        return new SubmitReportResponse { Id = report.Id };
    }

    /// <summary>Leaves out what changes while the target does not, so that a repeated report keeps its id.</summary>
    private static string ComputeId(PrivateReport report)
    {
        var stable = report.Clone();
        stable.Snapshot.Labels.Clear();
        stable.Snapshot.Missing = "";
        return $"{Hash256.Of(stable.ToByteArray())}"[..IdLength];
    }

    /// <summary>Copies what the cluster holds of the target's files, as far as they fit. The report stands without them.</summary>
    private async Task KeepPictures(PrivateReport report, CancellationToken cancellation)
    {
        foreach (var file in report.Snapshot.Attachments.Select(attachment => Cid.Parse(attachment.Cid)))
        {
            if (await store.Read(tables => tables.Reports.IsPictureShared(file, report.Target), cancellation)) continue;
            try
            {
                var bytes = await content.ReadFile(file, MaxPictureBytes, cancellation);
                await store.Write(tables => TryAddPicture(tables.Reports, report, file, bytes));
            }
            catch (CallRefusedException e)
            {
                log.LogInformation("report {Id} keeps no copy of a file: {Cause}", report.Id, e.Reason.Name);
            }
        }
    }

    /// <summary>Copies take at most half of each limit, so that reported messages still fit.</summary>
    private static bool TryAddPicture(ReportTable reports, PrivateReport report, Cid file, byte[] bytes)
    {
        var fits = reports.IsOpen(report.Id)
            && reports.MeasureOpen(report.Reporter).Bytes + bytes.Length <= MaxOfReporter.Bytes / 2
            && reports.MeasureOpen().Bytes + bytes.Length <= MaxInAll.Bytes / 2;
        if (fits) reports.AddPicture(report.Id, file, bytes);
        return fits;
    }

    private async Task EraseExpired(CancellationToken cancellation)
    {
        var erased = await store.Write(tables => tables.Reports.DeleteClosedBefore(tables.NowMs - (long)Retention.TotalMilliseconds));
        if (erased > 0) await store.Purge(cancellation);
    }

    /// <returns>False if the same report is open already.</returns>
    private static bool TryAdd(ModerationTables tables, PrivateReport report, Did reporter)
    {
        if (tables.Takedowns.Find(Target.Of(reporter)) is not null)
        {
            throw ErrorReason.TakenDown.Because("this operator has taken your account down, and takes no reports from it");
        }

        if (tables.Reports.IsOpen(report.Id)) return false;
        RequireRoom(report, tables.Reports.MeasureOpen(report.Reporter), MaxOfReporter, "of your reports");
        RequireRoom(report, tables.Reports.MeasureOpen(), MaxInAll, "reports");
        report.CreatedMs = tables.NowMs;
        tables.Reports.Add(report);
        return true;
    }

    private static void RequireRoom(PrivateReport report, ReportUsage used, ReportUsage limit, string whose)
    {
        // Only messages make a report large, so others still fit when those have taken all bytes.
        var isTooLarge = report.Messages.Count > 0 && used.Bytes + report.CalculateSize() > limit.Bytes;
        if (isTooLarge || used.Reports >= limit.Reports)
        {
            throw ErrorReason.ReportsLimited.Because($"too many {whose} still wait for a moderator, so this one is not taken");
        }
    }
}
