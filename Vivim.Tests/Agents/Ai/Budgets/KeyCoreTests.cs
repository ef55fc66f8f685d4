using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Forms.V1;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Ai.Budgets;

public sealed class KeyCoreTests
{
    private const long Start = 1_798_761_000_000, DayMs = 86_400_000, Daily = 1_000, Total = 6_000, Requests = 5;

    /// <summary>The limits are judged from the stored log and from what was acknowledged, never from the core's own counters.</summary>
    [Fact]
    public void No_interleaving_with_crashes_and_clock_jumps_exceeds_a_limit_or_loses_an_entry()
    {
        var (refusals, phases) = (new HashSet<string>(), new HashSet<V1.AiCallPhase>());
        for (var seed = 0; seed < 150; seed++)
        {
            var (random, now, core) = (new Random(seed), Start, Created());
            var (stored, log, granted) = (core.TakeCommit()!.Record, new Dictionary<string, V1.AiCall>(), new List<string>());
            List<string> unacknowledged = [];
            for (var step = 0; step < 400; step++)
            {
                now += random.Next(40) switch { 0 => DayMs / 2, 1 => 30_000, _ => random.Next(500) };
                var command = RandomCommand(random, $"{step}", [.. granted, .. unacknowledged]);
                var answer = core.Handle(command, now);
                if (answer.Refusal is not null) refusals.Add(answer.Refusal.Reason);
                else if (command.Reserve is not null) unacknowledged.Add($"{step}");
                if (random.Next(3) > 0) continue;

                // A crash comes before the commit, or between the commit and its answers.
                var (isCommitted, crashes) = (random.Next(8) > 0, random.Next(8) == 0);
                if (isCommitted && core.TakeCommit() is { } commit)
                {
                    stored = commit.Record;
                    foreach (var call in commit.Calls) log[call.Id] = call.Clone();
                }

                if (isCommitted && !crashes) granted.AddRange(unacknowledged);
                else core = new("key", KeyRecord.Parser.ParseFrom(stored), log.Values.Where(call => call.DueAtMs > 0), 60_000);
                unacknowledged.Clear();
                Judge(KeyRecord.Parser.ParseFrom(stored), log.Values);
            }

            Assert.All(granted, id => Assert.Contains(id, log));
            phases.UnionWith(log.Values.Select(call => call.Phase));
        }

        Assert.Equal(["API_KEY_RATE_LIMITED", "BUDGET_EXCEEDED", "INVALID_ARGUMENT"], refusals.Order());
        Assert.Equal(5, phases.Count);
    }

    [Fact]
    public void A_clock_that_goes_back_renews_no_budget()
    {
        var core = Created();
        Assert.Null(core.Handle(Reserve("a", Daily), Start).Refusal);
        Assert.Equal("BUDGET_EXCEEDED", core.Handle(Reserve("b", 1), Start - DayMs).Refusal.Reason);
        Assert.Null(core.Handle(Reserve("c", Daily), Start + DayMs).Refusal);
        core.Handle(new() { Settle = new() { Id = "a", Phase = V1.AiCallPhase.Failed } }, Start + DayMs);
        Assert.Equal("BUDGET_EXCEEDED", core.Handle(Reserve("d", 1), Start + DayMs).Refusal.Reason);
    }

    [Fact]
    public void The_open_calls_of_a_key_are_bounded()
    {
        var open = Enumerable.Range(0, KeyCore.MaxOpenCalls).Select(i => new V1.AiCall { Id = $"{i}", DueAtMs = 1 });
        var core = new KeyCore("key", KeyRecord.Parser.ParseFrom(Created().TakeCommit()!.Record), open, 1);
        Assert.Equal("AI_LIMITED", core.Handle(Reserve("more", 0), Start).Refusal.Reason);
    }

    private static KeyCore Created()
    {
        var (core, key) = (new KeyCore("key", null, [], 60_000), new V1.ApiKey { Name = "key", Provider = "openai", Permissions = new() });
        key.Allowances.Add(new V1.Allowance { Meter = V1.ApiKeyMeter.MicrosPerDay, Limit = Daily });
        key.Allowances.Add(new V1.Allowance { Meter = V1.ApiKeyMeter.MicrosInTotal, Limit = Total });
        key.Allowances.Add(new V1.Allowance { Meter = V1.ApiKeyMeter.RequestsPerMinute, Limit = Requests });
        core.Handle(new() { Create = new() { Key = key } }, Start);
        return core;
    }

    private static KeyCommand Reserve(string id, long micros) =>
        new() { Reserve = new() { Call = new() { Id = id, ReservedMicros = micros }, TimeoutMs = 20_000 } };

    private static KeyCommand RandomCommand(Random random, string id, List<string> known)
    {
        var recent = known.Count == 0 ? "none" : known[^random.Next(1, 1 + Math.Min(4, known.Count))];
        return random.Next(9) switch
        {
            0 or 1 => new() { Settle = new() { Id = recent, Phase = V1.AiCallPhase.Done, CostMicros = random.Next(-5, 300) } },
            2 => new() { Settle = new() { Id = recent, Phase = random.Next(2) == 0 ? V1.AiCallPhase.InDoubt : V1.AiCallPhase.Failed } },
            3 => new() { Check = new() },
            4 => new() { Rotate = new() { Secret = new(), OverlapMs = 1_000 } },
            _ => Reserve(id, random.Next(400)),
        };
    }

    private static void Judge(KeyRecord record, IReadOnlyCollection<V1.AiCall> log)
    {
        Assert.InRange(log.Sum(Charged), 0, Total);
        Assert.Equal(log.Sum(Charged), record.Key.Allowances[2].Used);
        Assert.DoesNotContain(log.GroupBy(call => call.AtMs / DayMs), day => day.Sum(Charged) > Daily);
        Assert.DoesNotContain(log.CountBy(call => call.AtMs / 60_000), minute => minute.Value > Requests);

        static long Charged(V1.AiCall call) => call.DueAtMs > 0 ? call.ReservedMicros : call.CostMicros;
    }
}
