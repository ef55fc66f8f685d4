using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Health;

namespace Vivim.Tests.Actors;

/// <summary>Health is the last answer of each thing that a node needs, and no old one. Time is the test's.</summary>
public sealed class NodeHealthTests : IAsyncLifetime
{
    private readonly FakeTimeProvider time = new();
    private readonly NodeHealth health;

    public NodeHealthTests() => health = new NodeHealth(time, NullLogger.Instance) { WaitingFor = null };

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => health.DisposeAsync();

    [Fact]
    public async Task Each_thing_that_is_not_well_is_named_and_so_is_what_the_node_waits_for()
    {
        string? full = "the disk is full";
        await health.Watch(
            Probe("disk", _ => Task.FromResult<string?>(full)),
            Probe("ledger", _ => Task.FromResult<string?>(null)),
            Probe("stores", _ => throw new IOException("/a/path that is nobody's business")));
        Assert.Equal(["the disk is full", "no stores"], health.Read().Problems);

        health.WaitingFor = "it catches up";
        Assert.Equal(["it catches up", "the disk is full", "no stores"], health.Read().Problems);

        health.WaitingFor = null;
        full = null;
        await Eventually.Async(() =>
        {
            time.Advance(TimeSpan.FromSeconds(2));
            return Task.FromResult(health.Read().Problems is ["no stores"]);
        });
    }

    [Fact]
    public async Task What_answers_no_more_is_not_well_and_is_asked_nothing_more_and_delays_no_other()
    {
        var hangs = new TaskCompletionSource<string?>();
        var (asked, others) = (0, 0);
        await health.Watch(
            Probe("disk", _ => ++asked == 1 ? Task.FromResult<string?>(null) : hangs.Task),
            Probe("ledger", _ => Task.FromResult<string?>(++others < 0 ? "" : null)));
        Assert.True(health.Read().IsHealthy);

        await Eventually.Async(() =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return Task.FromResult(others > 20);
        });
        Assert.Equal(2, asked);
        Assert.StartsWith("no disk: no answer for ", Assert.Single(health.Read().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void What_has_never_answered_is_not_well()
    {
        var book = new HealthBook(TimeSpan.FromSeconds(10));
        var probe = Probe("ledger", _ => Task.FromResult<string?>(null));
        book.Add(probe);
        Assert.Equal(["no ledger: it has not answered yet"], book.Read(TimeSpan.Zero).Problems);
        book.Answer(probe, null, TimeSpan.FromSeconds(1));
        Assert.True(book.Read(TimeSpan.FromSeconds(11)).IsHealthy);
        Assert.Equal(["no ledger: no answer for 11 s"], book.Read(TimeSpan.FromSeconds(12)).Problems);
    }

    private static Probe Probe(string name, Func<CancellationToken, Task<string?>> ask) => new(name, $"no {name}", ask);
}
