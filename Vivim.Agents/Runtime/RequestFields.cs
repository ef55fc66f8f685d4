using Vivim.Agents.Decisions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Runtime;

/// <summary>Validates the fields that several requests share. Each method throws INVALID_ARGUMENT.</summary>
internal static class RequestFields
{
    private const int DefaultPageSize = 50;
    private const int MaxPageSize = 100;
    private const int MaxNameLength = 64;

    public static int ValidateLimit(uint limit) => limit switch
    {
        0 => DefaultPageSize,
        <= MaxPageSize => (int)limit,
        _ => throw ErrorReason.InvalidArgument.Because($"limit is at most {MaxPageSize}"),
    };

    public static string ValidateNote(string note) => note.Length <= DecisionCore.MaxTextLength
        ? note
        : throw ErrorReason.InvalidArgument.Because(
            $"a reason or note has at most {DecisionCore.MaxTextLength} characters");

    public static string ValidateName(string field, string name) => ChosenName.IsValid(name, MaxNameLength)
        ? name
        : throw ErrorReason.InvalidArgument.Because($"{field} has {ChosenName.FormOf(MaxNameLength)}");
}
