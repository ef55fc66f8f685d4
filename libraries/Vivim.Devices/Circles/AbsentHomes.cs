using Vivim.Client;
using Vivim.Protocol.Errors;

namespace Vivim.Devices.Circles;

/// <summary>Spaces out the work that waits for a home, since it may be gone for good and each call may take seconds.</summary>
internal static class AbsentHomes
{
    /// <summary>The pause is this part of the absence so far, up to a day.</summary>
    private const int PauseDivisor = 4;

    /// <summary>Whether a synchronisation should ask the circle's home again.</summary>
    public static bool IsDue(DeviceSession session, LocalCircle circle) => session.NowMs >= circle.State.AwayUntilMs;

    /// <summary>Runs a step that needs the circle's home, unless that has just failed to answer.</summary>
    /// <returns>False if the home is away.</returns>
    public static async Task<bool> TryAsync(DeviceSession session, LocalCircle circle, Func<Task> step)
    {
        var state = circle.State;
        var home = state.Roster.Terms.Home;
        try
        {
            if (!session.AwayHomes.Contains(home))
            {
                await step();
                state.AwaySinceMs = 0;
                state.AwayUntilMs = 0;
                session.Stage(circle);
                return true;
            }
        }
        catch (VivimException e) when (e.Reason == ErrorReason.HomeUnreachable.Name)
        {
            if (home != session.Home && !PendingEntries.IsAccepted(state.Pending)) session.AwayHomes.Add(home);
        }

        var nowMs = session.NowMs;
        if (state.AwaySinceMs == 0) state.AwaySinceMs = nowMs;
        state.AwayUntilMs = nowMs + Math.Min((nowMs - state.AwaySinceMs) / PauseDivisor, TimeSpan.MillisecondsPerDay);
        session.Save(circle);
        return false;
    }
}
