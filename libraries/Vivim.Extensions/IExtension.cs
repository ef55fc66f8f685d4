namespace Vivim.Extensions;

/// <summary>
/// The entry point of an extension (docs/guides/extensions.md). Its assembly has one public class that implements this,
/// with a constructor without parameters. It runs in the node's process, with all of the node's rights.
/// </summary>
public interface IExtension
{
    /// <summary>
    /// A lower-case letter, and then up to 19 of those or digits. It names the extension's settings, tables, routes and
    /// account, so it must never change.
    /// </summary>
    string Name { get; }

    /// <summary>Declares what the extension adds. It also runs when the node only checks its settings, so do no I/O.</summary>
    void Configure(IExtensionBuilder extension);
}
