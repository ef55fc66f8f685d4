using Microsoft.Extensions.Logging;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Moderation.Requests;
using Vivim.Social.Moderation.Tables;
using Vivim.Social.Review;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Moderation.Takedowns;

/// <summary>Adds, lists, lifts and purges takedowns, as moderation.proto describes. <c>by</c> names who decides.</summary>
public sealed class TakedownControl
{
    private const int PageSize = 100;

    private readonly ModerationStore store;
    private readonly TargetResolver targets;
    private readonly ITargetFiles files;
    private readonly TakedownSpread spread;
    private readonly ILogger log;

    internal TakedownControl(ModerationStore store, TargetResolver targets, ITargetFiles files, TakedownSpread spread, ILogger log)
    {
        this.store = store;
        this.targets = targets;
        this.files = files;
        this.spread = spread;
        this.log = log;
    }

    /// <summary>Takes a target down, and closes its reports.</summary>
    public async Task<TakedownResult> Add(AddTakedownRequest request, string by, CancellationToken cancellation)
    {
        var reason = RequestText.Validate("reason", request.Reason, isOptional: request.DryRun);
        var target = await targets.Resolve(request.Target, cancellation);
        if (request.KeepSharedFiles && target.Kind == TargetKind.File)
        {
            throw ErrorReason.InvalidArgument.Because("a file is taken down for all who use it, so no shared file can be kept");
        }

        var survey = await files.Survey(target, known: new HashSet<Cid>(), cancellation);
        var shared = survey.Files.Where(file => file.UsedBy.Count > 0).ToList();
        var result = new TakedownResult { SharedFiles = { shared.Take(PageSize).Select(ToMessage) } };
        if (request.DryRun) return result;

        result.Takedown = await store.Write(tables =>
        {
            var takedown = tables.Takedowns.Find(target)
                ?? new() { Id = tables.Takedowns.NextId(), Target = target.Name, Kind = target.Kind, CreatedMs = tables.NowMs };
            takedown.Reason = reason;
            takedown.PostedMs = survey.PostedMs;
            takedown.Record("added", by, tables.NowMs, reason);
            tables.Takedowns.AddAuthors(takedown.Id, survey.Authors);
            tables.Takedowns.AddFiles(takedown.Id, survey.Files.Select(file => file.Cid));
            var kept = survey.Files.Where(file => request.KeepSharedFiles && file.UsedBy.Count + file.WithheldUsers.Count > 0);
            tables.Takedowns.RemoveFiles(takedown.Id, kept.Select(file => file.Cid));
            tables.Reports.CloseAll(target, tables.NowMs);
            return tables.Takedowns.Save(takedown);
        });
        return await Enforce(result, cancellation);
    }

    /// <summary>Ends a takedown.</summary>
    public async Task<TakedownResult> Lift(LiftTakedownRequest request, string by, CancellationToken cancellation)
    {
        var target = Target.Parse(request.Target);
        var note = RequestText.Validate("note", request.Note, isOptional: true);
        var result = await store.Write(tables =>
        {
            var takedown = tables.Takedowns.Require(target);
            takedown.IsLifted = true;
            takedown.Record("lifted", by, tables.NowMs, note);
            tables.Takedowns.Save(takedown);
            var overlapping = tables.Takedowns.ListOverlapping(takedown.Id, PageSize);
            return new TakedownResult { Takedown = takedown, StillCoveredBy = { overlapping } };
        });
        return await Enforce(result, cancellation);
    }

    /// <summary>Erases what a takedown covers.</summary>
    public async Task<TakedownResult> Purge(PurgeTakedownRequest request, string by, CancellationToken cancellation)
    {
        var target = Target.Parse(request.Target);
        var covered = await store.Read(tables => tables.Takedowns.ListFiles(target), cancellation);
        covered.ExceptWith(await store.Read(tables => tables.Takedowns.ListAllFiles(onlyPurged: true), cancellation));
        var survey = await files.Survey(target, known: new HashSet<Cid>(), cancellation);
        var shared = survey.Files
            .Select(file => file with { UsedBy = [.. file.UsedBy, .. file.WithheldUsers] })
            .Where(file => file.UsedBy.Count > 0 && covered.Contains(file.Cid))
            .ToList();
        if (shared is [var first, ..] && !request.IncludeSharedFiles && target.Kind != TargetKind.File)
        {
            throw ErrorReason.TakedownConflict.Because(
                $"nothing is erased, because others use {shared.Count} of its files: {first.UsedBy[0]} has {first.Cid}. "
                + "Purge with --include-shared, or first add the takedown again with --keep-shared");
        }

        var result = new TakedownResult { SharedFiles = { shared.Take(PageSize).Select(ToMessage) } };
        result.Takedown = await store.Write(tables =>
        {
            var takedown = tables.Takedowns.Require(target);
            takedown.IsPurged = true;
            takedown.Record("purged", by, tables.NowMs);
            tables.Takedowns.MarkPurged(takedown.Id);
            tables.Reports.DeleteAll(target);
            tables.Reports.DeletePictures(tables.Takedowns.ListFiles(target));
            return tables.Takedowns.Save(takedown);
        });
        await store.Purge(CancellationToken.None);
        return await Enforce(result, cancellation);
    }

    /// <summary>Lists a page of takedowns, newest first.</summary>
    public async Task<ListTakedownsResponse> List(ListTakedownsRequest request, CancellationToken cancellation)
    {
        var before = request.Before > 0 ? request.Before : long.MaxValue;
        var found = await store.Read(tables => tables.Takedowns.List(request.IncludeLifted, before, PageSize + 1), cancellation);
        return new() { Takedowns = { found.Take(PageSize) }, Next = found.Count > PageSize ? found[^2].Id : 0 };
    }

    private static SharedFile ToMessage(TargetFile file) => new() { Cid = $"{file.Cid}", UsedBy = { file.UsedBy } };

    private async Task<TakedownResult> Enforce(TakedownResult result, CancellationToken cancellation)
    {
        var takedown = result.Takedown;
        var change = takedown.Log[^1];
        log.LogInformation(
            "{Moderator} has {Action} takedown {Id} of {Target}", change.By, change.Action, takedown.Id, takedown.Target);
        result.UnconfirmedNodes.AddRange(await spread.Wait(cancellation));
        foreach (var node in result.UnconfirmedNodes) log.LogWarning("{Member} has not confirmed takedown {Id}", node, takedown.Id);
        return result;
    }
}
