using System.Diagnostics;
using Vivim.Client;
using Vivim.Faults.Processes;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>
/// Times a signed-in reader's page of ten posts over gRPC, before and after they become popular. The first post gets 5,000
/// reactions and 2,000 replies, and each other 500 reactions. Each figure is the median of 200 reads, in milliseconds.
/// </summary>
internal static class CountsBenchmark
{
    private const int Fans = 5_000, Repliers = 2_000, FansOfOthers = 500, Posts = 10, Reads = 200;

    private static readonly string[] Settings =
    [
        "vivim.limits.calls-per-second = 1000000", "vivim.genesis.max-registrations = 1000000", "vivim.genesis.quota-actions = 100000",
    ];

    public static async Task<object> Run()
    {
        await using var folder = await WorkFolder.CreateAsync(null);
        await using var node = await BenchmarkNode.Start(folder.Root, Settings);
        var keys = Enumerable.Range(0, Fans + 2).Select(_ => SigningKey.Generate()).ToList();
        var persons = keys.ConvertAll(key => node.Client.As(key));
        await ForEach(persons.Count, number => persons[number].RegisterAsync());
        var author = persons[^1];
        var reader = node.Client.Feeds(keys[^2]);
        List<Hash256> posts = [];
        for (var number = 0; number < Posts; number++)
        {
            posts.Add(Hash256.FromHex((await author.PostAsync(new Draft($"{CreateText(number)} #popular"))).TransactionId));
        }

        await Time(ReadPage);
        var withoutResponses = await Time(ReadPage);
        await ForEach(Fans, fan => Respond(persons[fan], fan, posts));
        var popular = await Time(ReadPage);
        var afterEachReaction = await Time(
            ReadPage, before: read => read % 2 == 0 ? author.ReactAsync(posts[0], "❤") : author.UnreactAsync(posts[0]));
        var tagFeed = await Time(() => reader.ListAsync(FeedKind.Tag, "reply", pageSize: Posts));
        var searchByAuthor = await Time(() => reader.ListAsync(FeedKind.Search, $"#popular word9 from:{author.Did}"));
        await reader.PreferAsync(PreferenceKind.Mute, $"{persons[0].Did}", "on");
        var withOneMute = await Time(ReadPage);
        await ForEach(200, word => reader.PreferAsync(PreferenceKind.MuteWord, $"muted{word}", "on"));
        var and200Words = await Time(ReadPage);
        await ForEach(1_000, fan => reader.PreferAsync(PreferenceKind.Mute, $"{persons[fan].Did}", "on"));
        var and1000Mutes = await Time(ReadPage);

        var first = (await ReadPage()).Posts[^1];
        keys.ForEach(key => key.Dispose());
        return new
        {
            withoutResponses,
            popular,
            afterEachReaction,
            withOneMute,
            and200Words,
            and1000Mutes,
            tagFeed,
            searchByAuthor,
            seenAtLast = new { first.Replies, reactions = first.Reactions.ToDictionary(one => one.Emoji, one => one.Count) },
        };

        Task<ListPostsResponse> ReadPage() => reader.ListAsync(FeedKind.Profile, $"{author.Did}");
    }

    private static string CreateText(int number) => string.Join(' ', Enumerable.Range(number, 30).Select(word => $"word{word}"));

    private static Task ForEach(int count, Func<int, Task> act) =>
        Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 64 }, async (number, _) => await act(number));

    private static async Task Respond(Person person, int fan, List<Hash256> posts)
    {
        foreach (var post in posts.Take(fan < FansOfOthers ? Posts : 1)) await person.ReactAsync(post, fan < Repliers ? "👍" : "🎉");
        if (fan < Repliers) await person.PostAsync(new Draft($"{CreateText(fan)} #reply"), replyTo: posts[0]);
    }

    /// <param name="before">Runs before each read, and is not timed.</param>
    private static async Task<double> Time(Func<Task> read, Func<int, Task>? before = null)
    {
        List<double> times = [];
        for (var number = 0; number < Reads; number++)
        {
            if (before is not null) await before(number);
            var begun = Stopwatch.GetTimestamp();
            await read();
            times.Add(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
        }

        return Math.Round(times.Order().ElementAt(Reads / 2), 2);
    }
}
