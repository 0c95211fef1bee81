# Turns the pages into a site: the list of pages, previous and next, and the index that search.js reads.
# Maven runs this file with the Ruby that is part of AsciidoctorJ.
require 'asciidoctor'
require 'asciidoctor/extensions'
require 'cgi'
require 'erb'
require 'json'

module Manual
  Page = Struct.new :part, :file, :label

  # Every list item of index.adoc that begins with a link, under the heading of its part.
  PAGES = File.read(File.join(__dir__, '../index.adoc'), encoding: 'UTF-8').split(/^== /).drop(1).flat_map do |part|
    part.scan(/^\* (?:xref|link):(\S+?)\[(.+?)\]/m).map do |target, label|
      Page.new part.lines.first.strip, target.sub(/\.adoc$/, '.html'), CGI.escapeHTML(label)
    end
  end

  # Without the Javadoc, which has no link to a next page.
  READING_ORDER = [Page.new('', 'index.html', 'Overview'), *PAGES.reject { |page| page.file.include? '/' }]

  # One entry for each section, and for each table row with an id.
  module SearchIndex
    ROW = %r{<tr id="([^"]+)">(.*?)</td>(.*?)</tr>}m
    HEADING = %r{<h[2-4] id="([^"]+)">(.*?)</h[2-4]>}m
    @pages = {}

    def self.add file, title, html
      places = ['', title, *html.gsub(ROW, '').split(HEADING, -1)].each_slice(3).to_a + html.scan(ROW)
      @pages[file] = places.map do |id, heading, body|
        JSON.generate url: id.empty? ? file : "#{file}##{id}", page: text(title), title: text(heading), text: text(body)
      end
    end

    # A script, because a page that is opened from a file may not fetch JSON.
    def self.write folder
      File.binwrite File.join(folder, 'search-index.js'), "var PLACES = [\n#{@pages.sort.flat_map(&:last).join ",\n"}];\n"
    end

    def self.text html
      CGI.unescapeHTML(html.to_s.gsub(/<[^>]*>/, '')).split.join ' '
    end
  end

  class Converter < Asciidoctor::Converter.for('html5')
    register_for 'html5'

    LAYOUT = ERB.new File.read(File.join(__dir__, 'page.html.erb'), encoding: 'UTF-8').delete("\r"), trim_mode: '-'
    NAMED_ROW = %r{<tr>(?=\n<td[^>]*><p[^>]*><code>([\w.-]+)</code></p></td>)}

    def convert_document document
      file = "#{document.attr 'docname'}.html"
      at = READING_ORDER.index { |page| page.file == file } or raise "#{document.attr 'docfile'} is not in index.adoc"
      content = with_row_ids document.content
      SearchIndex.add file, document.doctitle, content unless at.zero?
      # after every page, since nothing says which is the last
      SearchIndex.write document.options[:to_dir]
      LAYOUT.result_with_hash document: document, file: file, content: content, parts: PAGES.group_by(&:part),
        before: (READING_ORDER[at - 1] unless at.zero?), after: READING_ORDER[at + 1]
    end

    # A table that is wider than the screen scrolls by itself.
    def convert_table table
      %(<div class="scroll" style="--columns:#{table.columns.size}">#{super}</div>)
    end

    # The link to a heading has no text, so the keyboard and screen readers pass it by.
    def convert_section section
      super.sub '<a class="anchor" href', '<a class="anchor" tabindex="-1" aria-hidden="true" href'
    end

    # Lets a search for an option, a meter or an event lead to its row.
    def with_row_ids html
      seen = Hash.new 0
      html.gsub(NAMED_ROW) { %(<tr id="row-#{$1}#{"-#{seen[$1]}" if (seen[$1] += 1) > 1}">) }
    end
  end
end

Asciidoctor::Extensions.register do
  # A line that is only a link to a file of the project becomes the listing of that file, or of its part with that tag.
  preprocessor do
    process do |document, reader|
      lines = reader.source_lines.flat_map do |line|
        next line unless (link = %r{\Alink:\.\./([^#\[]+)(?:#(\w+))?\[(.+)\]\z}.match line)
        path, tag, title = link.captures
        language = { '.java' => 'java', '.yaml' => 'yaml', '.service' => 'systemd', '' => 'docker' }.fetch File.extname(path)
        [".#{title}", "[source,#{language},indent=0]", '----', "include::{root}/#{path}[#{"tag=#{tag}" if tag}]", '----']
      end
      Asciidoctor::PreprocessorReader.new document, lines, reader.cursor
    end
  end

  # A listing that begins with a prompt gets the colours of a terminal session.
  tree_processor do
    process do |document|
      document.find_by(context: :listing) { |block| block.style != 'source' && block.source.start_with?('$ ') }.each do |block|
        block.style = 'source'
        block.set_attr 'language', 'console?prompt=$ '
        block.commit_subs
      end
      document
    end
  end
end
