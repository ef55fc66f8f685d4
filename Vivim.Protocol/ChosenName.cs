namespace Vivim.Protocol;

/// <summary>
/// A name that a caller chooses, such as for a task or a key.
/// Only ASCII letters, digits, '-', '.' and '_' are allowed, so that the name is portable and printable.
/// </summary>
public static class ChosenName
{
    /// <summary>Describes a valid name, for use in messages.</summary>
    public static string FormOf(int maxLength) => $"1 to {maxLength} letters, digits, '-', '.' or '_'";

    /// <summary>Whether the text has 1 to <paramref name="maxLength"/> ASCII letters, digits, '-', '.' or '_'.</summary>
    public static bool IsValid(string text, int maxLength) =>
        text.Length > 0 && text.Length <= maxLength && text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_');
}
