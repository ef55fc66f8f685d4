using Vivim.Agents.Accounts;
using Vivim.Agents.Reputation;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Moderation;

/// <summary>One cycle's search for moderation tasks: a page of the backlog, and a page of new events.</summary>
internal sealed class ModerationScan(
    IChain chain,
    IPostIndex posts,
    ReputationQueries reputation,
    AgentLabeler labeler,
    ModerationSettings settings,
    ModerationCursor cursor)
{
    private const string Caller = "moderation";
    private const int PageSize = 100;

    /// <summary>How far the count of a post's reporters looks back.</summary>
    private const ulong ReportWindowSlots = 10_000;

    private static readonly EventFilter Wanted = new(
        [], [LedgerEventType.Posted, LedgerEventType.PostEdited, LedgerEventType.Reported, LedgerEventType.Appealed]);

    /// <exception cref="CallRefusedException">This node's chain or feeds are behind.</exception>
    public async Task<Observation> Run(CancellationToken cancellation)
    {
        var page = await ReadEvents(cancellation);
        var found = await ReadBacklog(cancellation);
        var reported = new List<IndexedPost>();
        var happened = page.Events.Select(item => item.Event).OfType<LedgerEvent>().ToList();
        foreach (var events in happened.GroupBy(GetTarget))
        {
            if (await posts.Find(events.Key, cancellation) is not { } post) continue;
            found.Add(post);
            if (events.Any(e => e.Type == LedgerEventType.Reported)) reported.Add(post);
        }

        foreach (var post in found.Where(post => post.IsAwaitingDocument))
            cursor.Defer(new PostRange(post.Record.Created, post.Record.Created));
        var readable = found.Where(post => !post.IsAwaitingDocument).DistinctBy(post => (post.Id, post.Record.Edits));
        var tasks = await CreateReviewsAndAppeals([.. readable], cancellation);
        tasks.AddRange(
            await CreateReports(reported, ListPersons(happened, LedgerEventType.Reported, e => e.Subject), cancellation));
        tasks.AddRange(await CreateAppeals(ListPersons(happened, LedgerEventType.Appealed, e => e.Actor), cancellation));
        cursor.NextEvent = page.Next;
        return new Observation([.. tasks.DistinctBy(task => task.Id)], [.. Report(page)])
        {
            Cursor = cursor.ToString(),
            HasMore = page.HasMore,
        };
    }

    private static Hash256 GetTarget(LedgerEvent happened) => happened.Detail.GetValueOrDefault().Target;

    /// <summary>Lists the persons who are themselves the target of an event, as opposed to a post of theirs.</summary>
    private static List<Did> ListPersons(List<LedgerEvent> events, LedgerEventType type, Func<LedgerEvent, Did> getOwner) =>
        [.. events.Where(e => e.Type == type && getOwner(e).Identifier == GetTarget(e)).Select(getOwner).Distinct()];

    private static string ChooseLabel(LedgerEvent report) =>
        (V1.ReportReason)report.Detail.GetValueOrDefault().Amount switch
        {
            V1.ReportReason.Spam => ModerationCore.Spam,
            V1.ReportReason.Abuse => "abuse",
            V1.ReportReason.Illegal => "illegal",
            V1.ReportReason.Misleading => "misleading",
            _ => "sensitive",
        };

    private IEnumerable<string> Report(EventPage page)
    {
        yield return page.HasMore ? $"catching up, at height {page.Next.Height}" : "up to date with the chain";
        yield return $"listed terms: {settings.Rules.Terms.Count}; listed domains: {settings.Rules.Domains.Count}";
        yield return $"suspected posts: {KebabCase.Of($"{settings.Suspected}")}";
        if (cursor.Backlog is [var oldest, ..])
            yield return $"some posts from height {oldest.First.Height} on wait for their text or their turn";
    }

    private async Task<EventPage> ReadEvents(CancellationToken cancellation)
    {
        try
        {
            return await chain.Events.Page(Caller, Wanted, cursor.NextEvent, PageSize, cancellation);
        }
        catch (EventsPrunedException e)
        {
            // The lost events may have edited or appealed any older post.
            var oldest = new EventCursor(e.Oldest, 0);
            cursor.Defer(new PostRange(default, oldest));
            return new EventPage([], oldest, HasMore: true);
        }
        catch (CursorInFutureException e)
        {
            throw ErrorReason.NodeBehind.Because(e.Message, new ErrorMetadata { Height = e.Newest });
        }
    }

    private async Task<List<IndexedPost>> ReadBacklog(CancellationToken cancellation)
    {
        var found = new List<IndexedPost>();
        while (found.Count < PageSize && cursor.TakeNext() is { } range)
        {
            var room = PageSize - found.Count;
            var page = await posts.List(range.First, range.Last, room + 1, cancellation);
            found.AddRange(page.Take(room));
            if (page.Count > room) cursor.PutBack(range with { First = page[room].Record.Created });
        }

        return found;
    }

    /// <summary>Appeals come from the state, so that neither pruning nor a late document loses one.</summary>
    private async Task<List<V1.AgentTask>> CreateReviewsAndAppeals(
        List<IndexedPost> readable, CancellationToken cancellation)
    {
        var tasks = new List<V1.AgentTask>();
        if (readable.Count == 0) return tasks;
        var authors = readable.Select(post => post.Record.Author);
        var accounts = await chain.Identities.Accounts(Caller, authors, prove: false, cancellation);
        var labels = await labeler.FindAll(readable.Select(post => post.Id), ModerationTools.Values, cancellation);
        foreach (var (post, author) in readable.Zip(accounts.Value))
        {
            tasks.Add(ModerationTasks.CreateReview(post, author.Record.Followers));
            foreach (var label in labels[post.Id].Where(label => label.Appeal.Length > 0))
            {
                var isOutdated = settings.Rules.IsOutdated(post, label);
                var capability = isOutdated ? ModerationTasks.LiftOutdatedLabel : ModerationTasks.ReviewAppeal;
                tasks.Add(ModerationTasks.CreateAppeal(capability, post, label.Value, label));
            }
        }

        return tasks;
    }

    private async Task<IEnumerable<V1.AgentTask>> CreateAppeals(List<Did> persons, CancellationToken cancellation)
    {
        if (persons.Count == 0) return [];
        var labels =
            await labeler.FindAll(persons.Select(person => person.Identifier), ModerationTools.Values, cancellation);
        return
            from person in persons
            from label in labels[person.Identifier]
            where label.Appeal.Length > 0
            select ModerationTasks.CreateAppeal(person, label);
    }

    private async Task<List<V1.AgentTask>> CreateReports(
        List<IndexedPost> reported, List<Did> persons, CancellationToken cancellation)
    {
        if (reported.Count + persons.Count == 0) return [];
        var wishes = reported.Select(post => post.Id).Concat(persons.Select(person => person.Identifier))
            .ToDictionary(target => target, _ => new Dictionary<Did, string>());
        var filter =
            new EventFilter([], [LedgerEventType.Reported], reported.Select(post => post.Record.Author).Concat(persons));
        var tip = (await chain.State.Read(Caller, (_, at) => at, cancellation)).Value;
        var windowStart = Math.Min(
            Math.Max(cursor.NextEvent.Height, ReportWindowSlots) - ReportWindowSlots,
            tip.System.Marks.GetFirstHeight(Math.Max(tip.NextSlot - Math.Min(tip.NextSlot, ReportWindowSlots), tip.System.Marks.OldestSlot)));
        var start = new EventCursor(Math.Max(windowStart, (await chain.Status.Read(cancellation)).Oldest), 0);
        await foreach (var item in chain.Events.Read(Caller, filter, start, watch: false, cancellation))
        {
            if (item.Event is { } report && wishes.TryGetValue(GetTarget(report), out var byReporter))
                byReporter[report.Actor] = ChooseLabel(report);
        }

        List<V1.AgentTask> tasks = [];
        foreach (var (target, byReporter) in wishes.Where(wish => wish.Value.Count > 0))
        {
            var reports = await Summarize(byReporter, cancellation);
            tasks.Add(reported.Find(post => post.Id == target) is { } post
                ? ModerationTasks.CreateReport(post, reports, settings.IsEnough(reports))
                : ModerationTasks.CreateReport(
                    persons.Find(person => person.Identifier == target), reports, settings.IsEnough(reports)));
        }

        return tasks;
    }

    private async Task<ModerationCase> Summarize(Dictionary<Did, string> byReporter, CancellationToken cancellation)
    {
        // Beyond the limit, trust changes nothing.
        var trusted = 0;
        foreach (var reporter in byReporter.Keys.Take(settings.MinReporters))
        {
            if ((await reputation.FindStanding(reporter, cancellation)).IsTrusted) trusted++;
        }

        var mostWanted = byReporter.Values.CountBy(label => label).MaxBy(label => label.Value).Key;
        return new ModerationCase(Post: "", Revision: 0, mostWanted, byReporter.Count) { TrustedReporters = trusted };
    }
}
