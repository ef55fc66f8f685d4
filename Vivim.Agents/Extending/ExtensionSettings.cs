using Vivim.Actors.Settings;
using Vivim.Extensions;

namespace Vivim.Agents.Extending;

/// <inheritdoc cref="IExtensionSettings"/>
internal sealed class ExtensionSettings(SettingsReader reader, string extension) : IExtensionSettings
{
    public string GetText(string name) => reader.Text(Require(name));

    public bool GetFlag(string name) => reader.Flag(Require(name));

    public long GetNumber(string name, long min, long max) => reader.Number(Require(name), min, max);

    public TimeSpan GetDuration(string name, TimeSpan min, TimeSpan max) => reader.Duration(Require(name), min, max);

    public string GetSecret(string name)
    {
        Require($"{name}-file");
        return reader.Secret($"extensions.{extension}.{name}");
    }

    /// <summary>Returns a setting's key.</summary>
    /// <exception cref="ArgumentException">The extension has not declared it.</exception>
    public string Require(string name)
    {
        var key = $"extensions.{extension}.{name}";
        return reader.IsGiven(key) ? key : throw new ArgumentException($"there is no setting {name}: declare it with AddSetting");
    }
}
