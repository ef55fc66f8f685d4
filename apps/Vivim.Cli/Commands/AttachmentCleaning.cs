using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Media;

namespace Vivim.Cli.Commands;

/// <summary>Removes the metadata of the files that a command attaches, unless the user keeps it.</summary>
internal static class AttachmentCleaning
{
    /// <param name="bytes">The open file.</param>
    /// <exception cref="CommandFailedException">It is a picture, video or sound that cannot be cleaned.</exception>
    public static CleanedFile Clean(CommandContext context, FileInfo file, Stream bytes)
    {
        if (context.Arguments.GetValue(AttachmentUpload.KeepMetadata)) return new CleanedFile(bytes, MetadataState.Kept);
        try
        {
            return MetadataRemover.Clean(bytes, file.Name);
        }
        catch (UncleanableFileException e)
        {
            var message = e.Explain($"{file}", AttachmentUpload.KeepMetadata.Name);
            throw new CommandFailedException(UncleanableFileException.Reason, message, e);
        }
    }

    /// <summary>Refuses a command's files before the first one has been published.</summary>
    public static void RequireCleanable(CommandContext context, IEnumerable<FileInfo> files)
    {
        foreach (var file in files)
        {
            using var bytes = RegularFile.Open(file.FullName);
            Clean(context, file, bytes);
        }
    }

    /// <summary>Tells the user what has become of a file's metadata.</summary>
    public static void Report(CommandContext context, FileInfo file, MetadataState state, Action<string> warn)
    {
        if (state == MetadataState.Removed)
        {
            context.Terminal.Remark($"Removed the metadata of {file}, such as when and where it was taken.");
        }
        else if (state == MetadataState.MayRemain)
        {
            warn($"{file} is no picture, video or sound, so it goes unchanged, and may reveal an author or a GPS position");
        }
    }
}
