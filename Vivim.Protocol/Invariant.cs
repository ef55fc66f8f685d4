namespace Vivim.Protocol;

/// <summary>The program has a bug: something that it relies on is not so. An actor that meets one restarts from what is durable.</summary>
public sealed class BrokenInvariantException(string invariant) : Exception($"an invariant is broken: {invariant}");

/// <summary>Named assertions. They stay on in the simulator, the tests and the node.</summary>
public static class Invariant
{
    /// <summary>A value that must be there.</summary>
    /// <param name="invariant">Why it must be there, as a sentence.</param>
    /// <exception cref="BrokenInvariantException">The value is null.</exception>
    public static T Present<T>(T? value, string invariant)
        where T : class => value ?? throw new BrokenInvariantException(invariant);
}
