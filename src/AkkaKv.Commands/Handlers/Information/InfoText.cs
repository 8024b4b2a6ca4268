using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>Writes the text of INFO: sections of <c>name:value</c> lines.</summary>
internal sealed class InfoText(ReplyText text)
{
    public void Section(string title) => text.Append(text.Written.IsEmpty ? "# "u8 : "\r\n# "u8).Append(title).Append("\r\n"u8);

    public void Field(string name, string value) => text.Append(name).Append(":"u8).Append(value).Append("\r\n"u8);

    public void Field(string name, long value) => text.Append(name).Append(":"u8).Append(value).Append("\r\n"u8);

    public void Flag(string name, bool value) => Field(name, value ? 1 : 0);

    public void Fraction(string name, double value, int digits = 2) => Field(name, FixedPointFormatter.ToPaddedString(value, digits));

    public void Memory(string name, long bytes)
    {
        Field(name, bytes);
        text.Append(name).Append("_human:"u8).Append(ByteSizeFormatter.Format(bytes)).Append("\r\n"u8);
    }
}
