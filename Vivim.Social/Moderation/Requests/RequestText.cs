using Vivim.Protocol.Errors;
using Vivim.Protocol.Input;

namespace Vivim.Social.Moderation.Requests;

/// <summary>Validates reasons, comments and appeals.</summary>
internal static class RequestText
{
    private const int MaxLength = 2_000;

    /// <summary>Returns a text with uniform line ends, and without space around it.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static string Validate(string name, string text, bool isOptional = false)
    {
        text = PastedText.NormalizeLines(text).Trim();
        if (!isOptional && PastedText.IsBlank(text)) throw ErrorReason.InvalidArgument.Because($"the {name} is empty");
        var length = text.EnumerateRunes().Count();
        return length <= MaxLength
            ? text
            : throw ErrorReason.InvalidArgument.Because($"the {name} has {length} characters, but at most {MaxLength} fit");
    }
}
