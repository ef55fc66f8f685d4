using System.Text.RegularExpressions;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary>What has happened to one worker, or to several alike.</summary>
/// <param name="AtMs">The time of the last change, in Unix milliseconds.</param>
/// <param name="Course">The states in order, such as "failed -> restarting -> running".</param>
/// <param name="Duration">From the first change to the last, for the slowest worker. Null until they run or are stopped.</param>
/// <param name="Failures">How often the worker with the most failures has failed.</param>
/// <param name="Cause">Why they have failed, or empty.</param>
internal sealed record WorkerStory(
    long AtMs,
    IReadOnlyList<string> Nodes,
    IReadOnlyList<string> Workers,
    string Course,
    TimeSpan? Duration,
    int Failures,
    string Cause);

/// <summary>
/// Folds supervision events about workers into stories. A worker that stays failed is told once, and again when it
/// recovers or fails for another cause. It has no clock: the caller decides when to <see cref="Take"/> the news.
/// </summary>
internal sealed partial class WorkerStories
{
    private const string Failed = "failed";

    private readonly Dictionary<string, Episode> episodes = [];

    /// <summary>Whether <see cref="Take"/> has something to tell.</summary>
    public bool HasNews => episodes.Values.Any(episode => episode.IsNews);

    /// <summary>Whether all news is of workers that run again or are stopped, so that waiting would add nothing.</summary>
    public bool IsSettled => episodes.Values.All(episode => episode.HasEnded || !episode.IsNews);

    /// <returns>False if the event is no part of a worker's story.</returns>
    public bool TryAdd(string node, SupervisionEvent e)
    {
        var isOfWorker = e is { Region: "workers", Entity.Length: > 0 }
            && e.Path.EndsWith($"/{e.Entity}", StringComparison.Ordinal);
        if (!isOfWorker) return false;

        var isCrash = e.Kind is SupervisionKind.Restarted or SupervisionKind.Stopped or SupervisionKind.BackedOff
            && e.CauseType.Length > 0;
        if (isCrash)
        {
            Find(node, e).Move(Failed, $"{e.CauseType}: {e.CauseMessage}", e.AtMs);
            return true;
        }

        if (e.Kind != SupervisionKind.WorkerChanged || e.Detail.Split(" -> ") is not [var from, var to]) return false;

        // The stream leaves out a worker's first start, so a story can have ended unseen.
        if (from == "running" && episodes.GetValueOrDefault($"{node} {e.Entity}") is { HasEnded: false, IsNews: false })
        {
            episodes.Remove($"{node} {e.Entity}");
        }

        // After a crash, the new actor only says that its predecessor did not stop. The crash has the real cause.
        var episode = Find(node, e);
        episode.Move(to, from == "initialized" && episode.Cause.Length > 0 ? "" : e.CauseMessage, e.AtMs);
        return true;
    }

    /// <summary>Returns the news since the last call, oldest first. Workers with one course and cause share a story.</summary>
    public List<WorkerStory> Take()
    {
        var news = episodes.Values.Where(episode => episode.IsNews).ToList();
        foreach (var episode in news)
        {
            episode.IsNews = false;
            if (episode.HasEnded) episodes.Remove($"{episode.Node} {episode.Worker}");
        }

        return
        [
            .. news.GroupBy(episode => new { episode.Course, Cause = Generalize(episode.Cause, episode.Worker) })
                .Select(alike => Tell([.. alike]))
                .OrderBy(story => story.AtMs),
        ];
    }

    private static WorkerStory Tell(List<Episode> alike) => new(
        alike.Max(episode => episode.LastMs),
        [.. alike.Select(episode => episode.Node).Distinct().Order(StringComparer.Ordinal)],
        [.. alike.Select(episode => episode.Worker).Distinct()],
        alike[0].Course,
        alike[0].HasEnded ? TimeSpan.FromMilliseconds(alike.Max(episode => episode.LastMs - episode.FirstMs)) : null,
        alike.Max(episode => episode.Failures),
        alike[0].Cause);

    /// <summary>Removes what differs between the messages of one cause: the worker's name, and numbers.</summary>
    private static string Generalize(string cause, string worker) =>
        Digits().Replace(cause.Replace(worker, "", StringComparison.Ordinal), "");

    [GeneratedRegex("[0-9]+", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex Digits();

    private Episode Find(string node, SupervisionEvent e)
    {
        var key = $"{node} {e.Entity}";
        if (!episodes.ContainsKey(key)) episodes[key] = new Episode(node, e.Entity, e.AtMs);
        return episodes[key];
    }

    /// <summary>One worker's changes, until it is told to run again or to be stopped.</summary>
    private sealed class Episode(string node, string worker, long firstMs)
    {
        private readonly List<string> states = [];
        private string state = "";

        public string Node => node;

        public string Worker => worker;

        public long FirstMs => firstMs;

        public long LastMs { get; private set; }

        public int Failures { get; private set; }

        public string Cause { get; private set; } = "";

        public bool IsNews { get; set; } = true;

        public bool HasEnded => state is "running" or "stopped";

        /// <summary>Names each state once, and the present one last. Attempts that have not succeeded yet are left out.</summary>
        public string Course => Failures > 0 && !HasEnded
            ? Failed
            : string.Join(" -> ", states.Where(earlier => earlier != state).Append(state));

        /// <param name="cause">Empty to keep the known one.</param>
        public void Move(string next, string cause, long atMs)
        {
            if (next == Failed && state != Failed) Failures++;
            if (!states.Contains(next)) states.Add(next);
            state = next;
            LastMs = atMs;
            var isNewCause = cause.Length > 0 && Generalize(cause, worker) != Generalize(Cause, worker);
            if (isNewCause) Cause = cause;
            IsNews |= isNewCause || HasEnded;
        }
    }
}
