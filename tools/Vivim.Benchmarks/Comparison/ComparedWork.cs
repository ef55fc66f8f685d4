using System.Collections.Concurrent;
using System.Diagnostics;
using Vivim.Faults.Processes;

namespace Vivim.Benchmarks.Comparison;

/// <summary>Gives one system the comparison's work. Every system gets the same texts, graph and targets.</summary>
internal sealed class ComparedWork(IComparedSystem system)
{
    /// <summary>The last one writes only the posts that are timed until a follower sees them.</summary>
    public const int Accounts = 257;

    public const int Narrow = 32;

    private const int Follows = 30;
    private const int SeededPosts = 8;
    private const int TextLength = 200;
    private const int PageSize = 30;

    private readonly int[] likesOf = new int[Accounts];
    private string[] seeded = [];
    private int texts;

    public IComparedSystem System => system;

    public async Task Seed()
    {
        var atOnce = new ParallelOptions { MaxDegreeOfParallelism = 8 };
        await Parallel.ForAsync(0, Accounts, atOnce, async (account, _) => await system.Register(account));
        var posts = new IReadOnlyList<string>[Accounts];
        await Parallel.ForAsync(0, Accounts, atOnce, async (account, _) => posts[account] = await system.Seed(
            account, ListFollowees(account), [.. Enumerable.Range(0, SeededPosts).Select(_ => CreateText())]));
        seeded = [.. posts.SelectMany(own => own)];
        await system.Settle();
        await system.Optimize();
    }

    /// <summary>Reads home pages of 30 posts, beside 10 posts a second.</summary>
    public Task<RateReport> ReadPages() => BesidePosts(() => Measure(Narrow, ReadPage, settle: false));

    /// <summary>Each writer is one account.</summary>
    public async Task<RateReport> WritePosts(int writers)
    {
        var last = new ConcurrentDictionary<int, (string Id, string Text)>();
        var report = await Measure(writers, Write, settle: true);
        foreach (var (account, post) in last.Take(Narrow))
        {
            if ((await system.Read(account, post.Id)).Text != post.Text) throw new FaultsException("a post is not in the feeds");
        }

        return report;

        async Task Write(int writer, int turn)
        {
            var text = CreateText();
            last[writer] = (await system.Post(writer, text), text);
        }
    }

    /// <summary>Each writer is one account, and likes no post twice.</summary>
    public async Task<RateReport> WriteLikes(int writers)
    {
        var report = await Measure(writers, (writer, _) => system.Like(writer, ChooseLiked(writer, likesOf[writer]++)), settle: true);
        for (var account = 0; account < Narrow; account++)
        {
            var (_, isLiked) = await system.Read(account, ChooseLiked(account, likesOf[account] - 1));
            if (!isLiked) throw new FaultsException("a like is not in the feeds");
        }

        return report;
    }

    /// <summary>Likes by more callers than there are accounts.</summary>
    public Task<RateReport> Flood(int callers) => Measure(
        callers,
        (caller, _) =>
        {
            var account = caller % Accounts;
            return system.Like(account, ChooseLiked(account, Interlocked.Increment(ref likesOf[account])));
        },
        settle: true);

    /// <summary>
    /// Times posts from the author's call until a follower's home page has the text, beside 10 posts a second.
    /// The follower asks every 5 ms from the author's answer on.
    /// </summary>
    public Task<LatencyReport> TimePosts() => BesidePosts(async () =>
    {
        const int author = Accounts - 1;
        var follower = Enumerable.Range(0, Accounts).First(account => ListFollowees(account).Contains(author));
        var pauses = new Random(3);
        var latencies = new Latencies();
        for (var sample = 0; sample < 40; sample++)
        {
            await Task.Delay(pauses.Next(1_000));
            var text = CreateText();
            var began = Stopwatch.GetTimestamp();
            await system.Post(author, text);
            while (!(await system.ReadHome(follower, 10)).Contains(text))
            {
                if (Stopwatch.GetElapsedTime(began) > ClosedLoop.Duration) throw new FaultsException("a post has not reached its follower");
                await Task.Delay(5);
            }

            latencies.Add(Stopwatch.GetElapsedTime(began));
        }

        return latencies.Report();
    });

    private static List<int> ListFollowees(int account) =>
        [.. Enumerable.Range(0, Follows).Select(k => (account + 1 + (k * (Accounts - 1) / Follows)) % Accounts)];

    /// <summary>Words of six letters, from a vocabulary of a thousand.</summary>
    private string CreateText()
    {
        var random = new Random(Interlocked.Increment(ref texts));
        var words = Enumerable.Range(0, 29).Select(_ => new Random(random.Next(1_000)).GetString("abcdefghijklmnopqrstuvwxyz", 6));
        return string.Join(' ', words)[..TextLength];
    }

    private string ChooseLiked(int account, int number) => seeded[(number + (37 * account)) % seeded.Length];

    private async Task ReadPage(int caller, int turn)
    {
        var page = await system.ReadHome((caller + (Narrow * turn)) % Accounts, PageSize);

        // The newest posts may still wait for their texts.
        if (page.Count < PageSize || page.Count(text => text.Length == TextLength) < PageSize - 2)
        {
            throw new FaultsException("a home page is short");
        }
    }

    private Task<RateReport> Measure(int callers, Func<int, int, Task> call, bool settle) =>
        new ClosedLoop(system.Processes, system.Settle).Measure(callers, call, settle);

    /// <summary>Writes 10 posts a second during some work, whatever their answers do.</summary>
    private async Task<T> BesidePosts<T>(Func<Task<T>> work)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        List<Task> posts = [];
        var working = work();
        while (!working.IsCompleted && await timer.WaitForNextTickAsync())
        {
            posts.Add(system.Post(posts.Count % (Accounts - 1), CreateText()));
        }

        await Task.WhenAll(posts);
        await system.Settle();
        return await working;
    }
}
