using System.CommandLine;
using System.Security.Cryptography;
using Vivim.Protocol;

namespace Vivim.Cli.Commands.Publishing;

/// <summary><c>vivim anchor</c>: commits to files without publishing them.</summary>
internal static class AnchorCommand
{
    public static Command Build(CommandRunner vivim)
    {
        var (kind, files) = (new Argument<string>("KIND") { Description = "A word for what the files are" }, Batch());
        var command = new Command("anchor", "Put the Merkle root of some files on the chain") { kind, files };
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            var items = Array.ConvertAll(context.Arguments.GetRequiredValue(files), HashOf);
            context.Terminal.ShowReceipt(
                await person.AnchorAsync(context.Arguments.GetRequiredValue(kind), items, cancellationToken), "anchor");
        });
    }

    /// <summary>The argument that names all files of a batch.</summary>
    public static Argument<FileInfo[]> Batch() =>
        new("FILES") { Description = "The whole batch, in order", Arity = ArgumentArity.OneOrMore };

    /// <exception cref="IOException">The file cannot be read, or is not a regular file.</exception>
    public static Hash256 HashOf(FileInfo file)
    {
        using var bytes = RegularFile.Open(file.FullName);
        return new Hash256(SHA256.HashData(bytes));
    }
}
