using System.Collections.Concurrent;
using System.Globalization;
using Vivim.Protocol.V1;
using Vivim.Tests.Social.Messaging.Histories;

namespace Vivim.Tests.Social.Messaging;

/// <summary>
/// Seeded histories of sends, changes of circles and devices, and faults (docs/internals/testing.md#message-histories).
/// </summary>
public sealed class MessageHistoryTests(HistoryStage stage, ITestOutputHelper output) : IClassFixture<HistoryStage>
{
    private const int Steps = 50;
    private const int MaxFailures = 5;

    [Fact]
    public Task Each_reader_has_each_message_or_sees_a_gap() =>
        RunAll(Environment.GetEnvironmentVariable("HISTORY_SEEDS") ?? "1-3");

    [Theory]
    [SoakTest(SoakPart.Histories)]
    [InlineData("1-100")]
    [InlineData("101-200")]
    [InlineData("201-300")]
    [InlineData("301-400")]
    [InlineData("401-500")]
    public Task Hundreds_of_histories_pass(string seeds) => RunAll(seeds);

    [Fact]
    public async Task The_model_notices_when_nothing_is_repaired()
    {
        var (failure, _) = await Run(seed: 1, hasRepair: false);

        Assert.Contains("has a copy", failure, StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_retention_a_blocked_friend_sees_a_gap_only_for_the_post_that_was_meant_for_them()
    {
        var random = new Random(1);
        await using var world = new HistoryWorld(stage, random);
        var steps = new HistorySteps(world, random);
        await world.Start();
        var author = world.Devices[0];
        var friend = world.Devices[1];
        author.Person.Friends.Add(friend.Person);
        friend.Person.Friends.Add(author.Person);
        var posts = $"friends:{author.Person.Id}";
        await steps.Send(author, posts, mayExpire: false);
        author.Person.Blocked.Add(friend.Person);
        await steps.Send(author, posts, mayExpire: false);
        await world.Wait(TimeSpan.FromDays(100));
        await steps.Send(author, posts, mayExpire: false);

        await world.Sync(friend);

        var shown = Assert.Single(friend.List([posts]));
        Assert.Equal(GapState.Requested, shown.Gap);
        Assert.Equal(world.Model.Entries[0].Sequence, shown.Sequence);
    }

    private static async Task Heal(HistoryWorld world, HistorySteps steps, Random random)
    {
        world.Log.Add("all heals");
        foreach (var one in world.Operators) one.IsDown = one.IsDead;
        await world.Link(true);
        foreach (var person in world.Chain.Persons)
        {
            person.Blocked.Clear();
            if (person.Home.IsDead) await world.Move(person);
            if (!world.Devices.Exists(device => device.Key == person.SigningKey)) await world.Recover(person);
            foreach (var other in world.Chain.Persons.Where(other => other != person))
            {
                var answer = new AnswerContactRequest { Person = other.Id, IsAccepted = true };
                await person.Home.Server.Messaging.AnswerContact(person.Did, answer, default);
                world.Model.Accepted.Add((person, other));
            }
        }

        if (world.Operators.SingleOrDefault(one => one.IsDead) is { } dead) await Outlive(world, steps, dead, random);

        // Longer than a device waits for an absent home.
        await world.Wait(TimeSpan.FromDays(1));
        await Settle(world);
    }

    /// <summary>Owners move the circles of an operator that is gone, and others leave the rest. It may then return.</summary>
    private static async Task Outlive(HistoryWorld world, HistorySteps steps, HistoryOperator dead, Random random)
    {
        foreach (var device in world.Devices) await world.Sync(device);
        foreach (var circle in world.Model.Circles.FindAll(one => one.Home == dead))
        {
            if (circle.Successor is null && world.Devices.Find(device => HistorySteps.Owns(device, circle)) is { } owner)
            {
                await steps.MoveCircle(owner, circle);
            }
        }

        foreach (var device in world.Devices)
        {
            await world.Sync(device);
            foreach (var circle in world.Model.Circles.Where(one => one.Home == dead))
            {
                var roster = device.FindCircle(circle.Id)?.Roster;
                if (roster?.Circle != circle.Id || roster.Members.All(member => member.Person != device.Person.Id)) continue;
                if (!await steps.Change(device, circle, RosterAction.Leave)) world.Model.Violations.Add($"{device} cannot leave");
            }
        }

        if (random.Next(3) > 0) return;
        world.Log.Add($"{dead} returns");
        dead.IsDead = false;
        await world.Link(true);
    }

    /// <summary>Synchronises all devices until none writes any more. None may warn then.</summary>
    private static async Task Settle(HistoryWorld world)
    {
        for (var round = 0; round < 10; round++)
        {
            var before = world.Model.Appended.Count;
            var isQuiet = true;
            foreach (var device in world.Devices) isQuiet &= await world.Sync(device);
            if (isQuiet && world.Model.Appended.Count == before) return;
        }

        world.Model.Violations.Add($"the devices do not come to rest: {string.Join("; ", world.Model.Appended.TakeLast(6))}");
    }

    /// <summary>Everybody writes to each of their circles and to one person, and sees it delivered.</summary>
    private static async Task WriteAgain(HistoryWorld world, HistorySteps steps)
    {
        List<(HistoryDevice Device, string? Id, bool HasReceipts)> sent = [];
        foreach (var (i, device) in world.Devices.Index())
        {
            var others = world.Chain.Persons.FindAll(one => one != device.Person);
            sent.Add((device, await steps.Send(device, others[i % others.Count].Id, mayExpire: false), true));
            foreach (var circle in world.Model.Circles.Where(one => one.IsLive && one.Members.Contains(device.Person)))
            {
                var hasReceipts = circle is { Kind: not CircleKind.Public, Invited.Count: 0, Members.Count: > 1 }
                    && !world.Devices.Exists(one => one.Excludes(device.Person, circle.Id));
                sent.Add((device, await steps.Send(device, $"circle:{circle.Id}", mayExpire: false), hasReceipts));
            }
        }

        await Settle(world);
        foreach (var (device, id, hasReceipts) in sent)
        {
            var state = id is null ? DeliveryState.Failed : device.Device.History.Find(id)[0].Delivery.State;
            if (state == (hasReceipts ? DeliveryState.Delivered : DeliveryState.Sent)) continue;
            world.Model.Violations.Add($"a last message of {device} is {state}");
        }
    }

    /// <param name="seeds">Seeds and ranges, such as 7,20-30.</param>
    private async Task RunAll(string seeds)
    {
        var chosen = seeds.Split(',')
            .Select(range => Array.ConvertAll(range.Split('-'), end => int.Parse(end, CultureInfo.InvariantCulture)))
            .SelectMany(ends => Enumerable.Range(ends[0], ends[^1] - ends[0] + 1));
        ConcurrentQueue<string> failures = [];
        var resends = 0;
        await Parallel.ForEachAsync(chosen, async (seed, _) =>
        {
            if (failures.Count >= MaxFailures) return;
            var (failure, resent) = await Run(seed, hasRepair: true);
            Interlocked.Add(ref resends, resent);
            if (failure.Length > 0) failures.Enqueue(failure);
        });

        output.WriteLine($"the seeds {seeds} have resent {resends} events");
        if (!failures.IsEmpty) Assert.Fail(string.Join("\n\n", failures));
    }

    /// <returns>The violations with the seed and its steps, or an empty text.</returns>
    private async Task<(string Failure, int Resends)> Run(int seed, bool hasRepair)
    {
        var random = new Random(seed);
        await using var world = new HistoryWorld(stage, random) { HasRepair = hasRepair };
        var violations = world.Model.Violations;
        try
        {
            var steps = new HistorySteps(world, random);
            await world.Start();
            await steps.Prepare();
            for (var i = 0; i < Steps; i++) await steps.Draw();
            await Heal(world, steps, random);
            violations.AddRange(world.Checks.CheckHealed(isRepaired: false));
            await world.Wait(TimeSpan.FromDays(33));
            await Settle(world);
            await WriteAgain(world, steps);
            violations.AddRange(world.Checks.CheckHealed(isRepaired: true));
            violations.AddRange(world.Operators.SelectMany(one => one.Penalties));
        }
        catch (Exception e)
        {
            violations.Add(e.ToString());
        }

        string[] lines = [$"HISTORY_SEEDS={seed} fails:", .. violations.Distinct(), "Its steps:", .. world.Log];
        return (violations.Count == 0 ? "" : string.Join('\n', lines), world.Model.Resends);
    }
}
