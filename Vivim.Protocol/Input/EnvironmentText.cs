namespace Vivim.Protocol.Input;

/// <summary>
/// Reads the values of environment variables. An env file often leaves spaces, a carriage return or quotes in them,
/// which would otherwise become part of a folder's name or of a password.
/// </summary>
public static class EnvironmentText
{
    private const string Quotes = "\"'\u2018\u2019\u201C\u201D";

    /// <summary>Reads one of this process's variables. Returns null if it is unset or blank.</summary>
    /// <inheritdoc cref="Clean" path="/exception"/>
    public static string? Read(string name) =>
        Clean(name, Environment.GetEnvironmentVariable(name) ?? "") is { Length: > 0 } value ? value : null;

    /// <summary>Trims a variable's value.</summary>
    /// <exception cref="FormatException">
    /// It has quotes around it, or a control character. The message never shows the value, which may be a secret.
    /// </exception>
    public static string Clean(string name, string value)
    {
        var trimmed = value.Trim();
        if (trimmed is [var first, .., var last] && Quotes.Contains(first) && Quotes.Contains(last))
        {
            throw new FormatException($"the environment variable {name} has quotes around its value: remove them");
        }

        return trimmed.Where(char.IsControl).ToList() is [var control, ..]
            ? throw new FormatException(
                $"the environment variable {name} has the control character U+{(int)control:X4} in its value: remove it")
            : trimmed;
    }
}
