namespace Vivim.Protocol.Media;

/// <summary>A picture, video or sound whose metadata cannot be removed. The message says why.</summary>
public sealed class UncleanableFileException(string message) : Exception(message)
{
    /// <summary>The reason with which the command line and the libraries refuse such a file.</summary>
    public const string Reason = "METADATA_NOT_REMOVABLE";

    /// <summary>Tells a user what is wrong, and how to go on.</summary>
    /// <param name="file">What the user calls the file.</param>
    /// <param name="option">How this client's user chooses to keep the metadata.</param>
    public string Explain(string file, string option) =>
        $"the metadata of {file}, such as a GPS position, cannot be removed: {Message}. "
        + $"Convert it to JPEG, PNG, MP4 or MP3, or send it unchanged with {option}";
}
