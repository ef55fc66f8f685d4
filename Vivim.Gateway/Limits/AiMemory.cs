using Vivim.Gateway.Configuration;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Limits;

/// <summary>
/// The memory of the OpenAI routes.
/// A request stays there for as long as a model takes, so it must keep no other call out.
/// Thread-safe.
/// </summary>
internal sealed class AiMemory(LimitSettings settings, ContentLimiter content, LimitTally tally, TimeProvider clock)
{
    /// <summary>
    /// A waiting request lies unread in its connection, which is closed after twice <c>limits.stalled-after</c>.
    /// </summary>
    private readonly BytesInFlight bytes =
        new(settings.MaxAiBytesInFlight, clock) { MaxWait = 1.5 * settings.StalledAfter };

    /// <summary>Waits for memory in turn.</summary>
    /// <returns>What to give back.</returns>
    /// <exception cref="CallRefusedException">ANSWERS_LIMITED: there was not enough in time.</exception>
    public async ValueTask<long> Take(CallerAddress address, long size, CancellationToken cancellation)
    {
        if (await bytes.Take(address, size, cancellation) is { } taken) return taken;
        tally.Call(LimitRefusal.Answers.Reason.Name);
        throw ErrorReason.AnswersLimited.Because("too many large AI requests are under way: try again shortly");
    }

    public void Give(CallerAddress address, long size) => bytes.Give(address, size);

    /// <summary>Keeps an address to the pace of uploads.</summary>
    public ValueTask Pace(CallerAddress address, long size, CancellationToken cancellation) =>
        content.Pace(address, size, cancellation);

    /// <summary>Ends the waits that have lasted too long.</summary>
    public void Sweep() => bytes.Sweep();
}
