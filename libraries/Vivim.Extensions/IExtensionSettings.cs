namespace Vivim.Extensions;

/// <summary>
/// Reads an extension's settings. Read them in a constructor: an invalid value then stops the node's start, with a
/// message that names the key and the allowed values.
/// </summary>
public interface IExtensionSettings
{
    /// <summary>Reads a value as it is.</summary>
    string GetText(string name);

    /// <summary>Reads true or false.</summary>
    bool GetFlag(string name);

    /// <summary>Reads a whole number within bounds, which are not negative.</summary>
    long GetNumber(string name, long min, long max);

    /// <summary>Reads a duration within bounds, such as <c>90s</c>.</summary>
    TimeSpan GetDuration(string name, TimeSpan min, TimeSpan max);

    /// <summary>Reads the file that <c>NAME-file</c> names, or else the environment variable. Empty if neither is set.</summary>
    string GetSecret(string name);
}
