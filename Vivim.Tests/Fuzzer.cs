using System.Diagnostics;

namespace Vivim.Tests;

/// <summary>
/// Replays the corpus in Vivim.Tests/fixtures/corpus.
/// With FUZZ_SECONDS set, it also mutates the corpus for that long on a thread per decoder.
/// It then adds each input that ends in a new way.
/// </summary>
/// <param name="refusalOf">Names a documented refusal, without its variable parts. Returns null for any other exception.</param>
internal sealed class Fuzzer(ITestOutputHelper output, Func<Exception, string?> refusalOf)
{
    /// <summary>The number of mutations that every run tries on each decoder. They have a fixed seed, and are not kept.</summary>
    public int FixedMutations { get; init; }

    /// <summary>What a decoder may allocate for one input.</summary>
    public long MaxAllocatedBytes { get; init; } = long.MaxValue;

    /// <param name="decoders">Each has valid inputs, and returns a word for what it has accepted. Its name is that of its corpus.</param>
    public Task Run(Dictionary<string, (byte[][] Valid, Func<byte[], string> Decode)> decoders)
    {
        var time = TimeSpan.FromSeconds(int.Parse(Environment.GetEnvironmentVariable("FUZZ_SECONDS") ?? "0"));
        return Task.WhenAll(decoders.Select(one => Task.Factory.StartNew(
            () => Fuzz(one.Key, one.Value.Valid, one.Value.Decode, time),
            default,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));
    }

    private void Fuzz(string name, byte[][] valid, Func<byte[], string> decode, TimeSpan time)
    {
        var path = Repository.PathOfFixture("corpus", $"{name}.txt");
        List<byte[]> corpus = [.. valid, .. File.ReadLines(path).Select(Convert.FromBase64String)];
        var (outcomes, seeded) = (corpus.Select(input => Outcome(name, decode, input)).ToHashSet(), new Random(1));
        for (var i = 0; i < FixedMutations; i++) Outcome(name, decode, Mutation.Of(corpus[seeded.Next(corpus.Count)], seeded));
        var (tried, clock, random) = (0L, Stopwatch.StartNew(), new Random());
        for (; clock.Elapsed < time; tried++)
        {
            var input = Mutation.Of(corpus[random.Next(corpus.Count)], random);
            if (!outcomes.Add(Outcome(name, decode, input))) continue;
            corpus.Add(input);
            File.AppendAllLines(path, [Convert.ToBase64String(input)]);
        }

        output.WriteLine($"{name}: {tried} inputs, {outcomes.Count} outcomes");
        Assert.True(outcomes.Count > 1, $"the corpus of {name} has only one outcome");
    }

    private string Outcome(string name, Func<byte[], string> decode, byte[] input)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        string outcome;
        try
        {
            outcome = decode(input);
        }
        catch (Exception e)
        {
            outcome = refusalOf(e) ?? throw new InvalidOperationException($"this input breaks {name}: {Convert.ToBase64String(input)}", e);
        }

        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        if (allocated > MaxAllocatedBytes) Assert.Fail($"{name} allocates {allocated} bytes for {Convert.ToBase64String(input)}");
        return outcome;
    }
}
