using System.Diagnostics;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>The times of a community's calls, by kind.</summary>
internal sealed record CommunityLatencies(Latencies Reads, Latencies Messages, Latencies Reactions, Latencies Posts);

/// <summary>What people with an open app do: they read, send messages, react and post.</summary>
internal sealed class CommunityLoad
{
    /// <summary>The mean seconds between one person's calls of each kind.</summary>
    private const double ReadSeconds = 20;
    private const double MessageSeconds = 120;
    private const double ReactionSeconds = 180;
    private const double PostSeconds = 900;

    private readonly Random random = new(1);

    /// <summary>The posts that people have last seen, to which they react.</summary>
    private volatile IReadOnlyList<FeedPost> seen = [];

    /// <summary>Makes calls as a Poisson process, and waits for the last answer. Somebody must have read a post before.</summary>
    public async Task<CommunityLatencies> Apply(IReadOnlyList<CommunityMember> members, TimeSpan duration)
    {
        const double perPerson = (1 / ReadSeconds) + (1 / MessageSeconds) + (1 / ReactionSeconds) + (1 / PostSeconds);
        var times = new CommunityLatencies(new(), new(), new(), new());
        List<Task> calls = [];
        var start = Stopwatch.GetTimestamp();
        for (var at = 0.0; at < duration.TotalSeconds; at -= Math.Log(1 - random.NextDouble()) / (perPerson * members.Count))
        {
            var due = start + (long)(at * Stopwatch.Frequency);
            while (Stopwatch.GetTimestamp() < due) await Task.Delay(1);
            var member = members[random.Next(members.Count)];
            calls.Add((random.NextDouble() * perPerson) switch
            {
                < 1 / ReadSeconds => Time(Read(member, random.Next(5) == 0 ? FeedKind.Public : FeedKind.Home), due, times.Reads),
                < (1 / ReadSeconds) + (1 / MessageSeconds) => Time(member.Mailbox.Send(), due, times.Messages),
                < perPerson - (1 / PostSeconds) => Time(React(member), due, times.Reactions),
                _ => Time(member.Post($"w{random.Next()} of a person who is here now"), due, times.Posts),
            });
        }

        await Task.WhenAll(calls);
        return times;
    }

    /// <summary>Reads a page, and remembers its posts.</summary>
    public async Task Read(CommunityMember member, FeedKind feed)
    {
        if ((await member.Read(feed)).Posts is [_, ..] page) seen = page;
    }

    private static async Task Time(Task call, long due, Latencies latencies)
    {
        try
        {
            await call;
            latencies.Add(Stopwatch.GetElapsedTime(due));
        }
        catch (VivimException e)
        {
            latencies.AddFailure(e.Reason);
        }
    }

    private Task React(CommunityMember member)
    {
        var page = seen;
        return member.React(Hash256.FromHex(page[random.Next(page.Count)].Id), $"{Random.Shared.Next(1_000_000)}");
    }
}
