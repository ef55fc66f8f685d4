using Vivim.Protocol.Errors;

namespace Vivim.Agents.Assistants.Calls;

/// <summary>The ids that clients choose for their threads.</summary>
internal static class ThreadIds
{
    private const int Length = 32;

    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static string Validate(string id) => id.Length == Length && id.All(char.IsAsciiHexDigitLower)
        ? id
        : throw ErrorReason.InvalidArgument.Because($"a thread's id has {Length} hexadecimal digits in lower case");
}
